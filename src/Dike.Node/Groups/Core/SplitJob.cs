using Dike.Node.Groups.Snapshots;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// A leader's part of a split: holds new work back, seals the drained group, and reopens it if the split is cancelled. Only the seal is
/// replicated. A leader that has not heard of the split keeps serving, which delays the seal and loses nothing.
/// </summary>
internal sealed class SplitJob(Replica replica, AppliedRing applier, Proposer proposer, PendingCommands commands, GroupOptions options) : LeaderJob
{
    private SplitView _view;
    private long? _holdsSinceMs;
    private bool _isReady;
    private Slot _proposed;

    public required WorkDrain Drain { get; init; }

    public required OutboxJob Outbox { get; init; }

    public required TransactionJob Transactions { get; init; }

    public required SplitCopy Copy { get; init; }

    /// <summary>The split whose copies the node has found close enough. Until then effects and consumers run as usual.</summary>
    public long WindsDownFor { get; set; }

    /// <summary>Null once the group is closed, because what it still logs only ends its work.</summary>
    public CopyPace? Pace => proposer.HoldsWork ? null : Copy.Pace;

    /// <summary>Whether the group is about to close, or has closed.</summary>
    public bool IsPauseNear => _view.Order is { Phase: > DikeSplitPhase.Preparing };

    public override bool IsBusy => _view.Order is not null || Copy.IsBusy || (Seal is not null && replica.IsLeader);

    /// <summary>The split that <see cref="Step"/> is of, or 0.</summary>
    public long Id => _view.Order?.Id ?? 0;

    /// <summary>Never <see cref="SplitStep.Copied"/>, which only the node knows.</summary>
    public SplitStep Step
    {
        get
        {
            if (Seal is { } seal)
            {
                return seal.Split == Id && !seal.IsSpoiled ? SplitStep.Sealed : SplitStep.None;
            }

            if (!_isReady)
            {
                return SplitStep.None;
            }

            return proposer.HoldsWork && IsDrained ? SplitStep.Drained : SplitStep.Ready;
        }
    }

    private Seal? Seal => applier.Tables.Seal;

    private bool IsDrained => replica.IsLeader && proposer.HasAllApplied && commands.Count == 0 && SealRules.IsDrained(applier.Tables)
        && !Array.Exists(proposer.Jobs, static job => job.HasUnlogged);

    /// <summary>An idle group gets its level only for work that is due.</summary>
    public override bool IsDue(in Moment now) =>
        _view.Order is not null && replica.IsLeader && Seal is null && applier.Tables.Level < options.ClusterLevel();

    /// <summary>The admission rule. A closed group takes only what lets the transactions and messages of its ring end.</summary>
    public CallResult? Refuse(in IncomingCall call)
    {
        if (options.SplitOf(applier.Description.Group.Value).Order is not { } order || !IsClosed(order, call.Now))
        {
            return null;
        }

        bool endsWork = call.Command switch
        {
            Delivery delivery => delivery.Ring == applier.Description.Ring,

            // Other rings keep aborting the attempts that this one refuses, and the group would never come to rest.
            FinishPart finish => finish.IsCommitted || applier.Transactions.Find(finish.Id) is not null,
            AbandonTransaction => true,

            // All parents draw this line at one time, so no transaction holds keys in one of them while it waits for another.
            PreparePart part when order.Phase == DikeSplitPhase.Draining && part.Id.Time < order.ClosesAt => true,
            PreparePart part => part.Coordinator.Ring == applier.Description.Ring || applier.Transactions.HasVoted(call.Call),
            _ => false,
        };
        return endsWork ? null : call.RetryLater(Seal.Reason);
    }

    public override void Follow(in Moment now, GroupOutputs outputs)
    {
        _view = options.SplitOf(applier.Description.Group.Value);
        if (Seal is { IsSpoiled: false } seal)
        {
            bool isDrained = applier.Transactions.IsIdle && applier.Outbox.Messages.Count == 0;
            Invariant.Require(isDrained, $"the group has a lock or a message under the seal of split {seal.Split}");
        }

        Drain.IsHeld = IsPauseNear || _view.Order?.Id == WindsDownFor;
        if (_view.Order is not { } order || !Drain.IsHeld || !replica.IsLeader)
        {
            _holdsSinceMs = null;
            _isReady = false;
            proposer.HoldsWork = false;
            return;
        }

        _holdsSinceMs ??= now.MonotonicMs;
        bool hasLevel = applier.Tables.Level >= FeatureLevels.Splits;
        proposer.HoldsWork = hasLevel && IsClosed(order, now);
        _isReady = hasLevel && (order.Phase > DikeSplitPhase.Preparing || (Drain.HasEnded(now.MonotonicMs - _holdsSinceMs.Value) && Outbox.Delivers));
        if (proposer.HoldsWork)
        {
            Transactions.Hurry(now.MonotonicMs);
        }
    }

    public override bool Advance(in Moment now, GroupOutputs outputs)
    {
        if (!IsBusy || !replica.IsLeader || proposer.IsUnderWay(_proposed) || FindNext() is not { } command)
        {
            return false;
        }

        proposer.ProposeOwn([LogEntry.OfLeader(command, proposer.Self)], now, outputs);
        _proposed = replica.Last;
        replica.ExpectLull();
        return true;
    }

    private static bool IsClosed(SplitOrder order, in Moment now) =>
        order.Phase == DikeSplitPhase.Copying || (order.Phase == DikeSplitPhase.Draining && now.UtcTicks >= order.ClosesAt);

    private SealCommand? FindNext()
    {
        if (Seal is { } seal)
        {
            // A map from before the split proves nothing, and one from after the switch lacks this group.
            bool isCancelled = _view.MapVersion >= seal.Split && Id != seal.Split;
            return isCancelled ? new UnsealGroup(seal.Split) : null;
        }

        if (_view.Order is not { Phase: DikeSplitPhase.Copying } order || Step != SplitStep.Drained)
        {
            return null;
        }

        Invariant.Require(proposer.HoldsWork && applier.Tables.Level >= FeatureLevels.Splits, $"split {order.Id} seals a group that takes work");
        bool isBelowIndex = applier.Applied.Value + 1 + applier.States.IndexOffset <= order.Index;
        return isBelowIndex || applier.Ring is not null ? new SealGroup(order.Id, applier.Applied.Value, order.Index) : null;
    }
}
