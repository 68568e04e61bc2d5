using System.Collections.Immutable;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>
/// A coordinator asks one group after the other: if it asked all at once, two transactions could each get a key that the other needs.
/// A last agent commits with its vote, and an earlier leader may have asked for that. So a delegated transaction aborts only once its last agent
/// has abandoned it. Unique values are claimed after the last vote, while all keys are locked.
/// </summary>
/// <param name="transaction">The transaction.</param>
/// <param name="layout">The text of its layout.</param>
/// <param name="applier">The coordinator's state.</param>
internal sealed class VoteDrive(PreparedTransaction transaction, string layout, AppliedRing applier) : Drive(transaction)
{
    /// <summary>How long a last agent may wait for a lock out of order before that counts as a deadlock.</summary>
    private const int DeadlockMs = 250;

    private readonly ReadOnlyMemory<byte>[] _values = new ReadOnlyMemory<byte>[transaction.Others.Length];
    private readonly List<GroupAddress> _gainers = [];
    private int _valueRoom = TransactionValues.MostBytes - transaction.Effects!.Values.Length;
    private int _votes;
    private long _dueMs;
    private long _abandonAtMs = long.MaxValue;
    private bool _isAbandoning;
    private Fate? _fate;
    private StoredResult? _refusal;
    private ClaimCall? _claim;
    private bool _isClaimed;

    /// <summary>Whether a group may yet have to prepare it. One that waits for a dead last agent must not hold the watermark back.</summary>
    public bool NeedsVotes => _refusal is null && _fate != Fate.Committed;

    private int? Agent => Transaction.LastAgent?.Part;

    /// <summary>A delegated transaction has gains only if a deploy has added their rule since, and then the backfill waits for it.</summary>
    private ImmutableArray<UniqueValue> Gained => Agent is null ? applier.Tables.UniqueChangesOf(Transaction.Effects!).Gained : [];

    private bool NeedsClaims => !_isClaimed && (_gainers.Count > 0 || !Gained.IsEmpty);

    private bool WantsValues => !Transaction.Effects!.Values.IsEmpty;

    public override TransactionMessage? Advance(TransactionId decidedBelow, long nowMs, GroupOutputs outputs)
    {
        if (Decide() is { } decision)
        {
            return decision;
        }

        if (_abandonAtMs <= nowMs && !_isAbandoning && _fate is null && Agent is int agent)
        {
            _isAbandoning = true;
            outputs.Calls.Add(CallTo(agent, new AbandonTransaction(Transaction.Id)));
        }

        if (_refusal is null && _votes == _values.Length)
        {
            Claim(outputs);
        }
        else if (_refusal is null && _dueMs <= nowMs)
        {
            _dueMs = UnderWay;
            AskNext(decidedBelow, nowMs, outputs);
        }

        return null;
    }

    public override void Answered(TransactionCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        bool isDone = result.Status == CallStatus.Done;
        if (call.Message is AbandonTransaction)
        {
            _fate ??= isDone ? (Fate)result.Value.Span[0] : null;
            (_abandonAtMs, _isAbandoning) = (nowMs + TransactionJob.PatienceMs, false);
            ReportStuck(call, result, outputs);
        }
        else if (call.Message is PreparePart && _votes < _values.Length && call.Part == PartAt(_votes) && _refusal is null)
        {
            if (VoteCodec.Read(result) == Vote.YesIfClaimed && Agent is not null && _fate != Fate.Committed)
            {
                // The last agent would commit before the values are claimed.
                result = VoteCodec.StartAgain(new Slot(result.Slot));
                isDone = false;
            }
            else if (VoteCodec.Read(result) == Vote.YesIfClaimed && Agent is null)
            {
                _gainers.Add(call.To);
            }

            if (isDone)
            {
                (_values[call.Part], _valueRoom, _votes, _dueMs) = (result.Value, _valueRoom - result.Value.Length, _votes + 1, 0);
                _fate = call.Part == Agent ? Fate.Committed : _fate;
            }

            _refusal = !isDone ? result : _valueRoom < 0 && _fate != Fate.Committed ? TransactionValues.TooLarge(Slot.None) : null;
            _abandonAtMs = _refusal is null ? _abandonAtMs : 0;
        }

        if (_fate == Fate.Committed && _refusal is { Slot: 0, Status: not CallStatus.ContractMismatch, Code: not TransactionCall.GoneCode })
        {
            // Every group has voted yes, and keeps its values until it is asked again.
            (_refusal, _dueMs) = (null, call.Message is PreparePart ? nowMs + TransactionJob.PatienceMs : 0);
            ReportStuck(call, result, outputs);
        }
    }

    public void Claimed(ClaimCall call, StoredResult result)
    {
        if (ReferenceEquals(call, _claim))
        {
            Invariant.Require(_votes == _values.Length && Agent is null, $"the claim of {Transaction.Id} ends after {_votes} votes");
            _isClaimed = result.Status == CallStatus.Done;
            _refusal ??= _isClaimed ? null : result;
        }
    }

    /// <summary>
    /// The transaction has left the table without a commit that this leader saw: it is aborted, or else forgotten, so that no group holds
    /// anything of it. Those that were asked are told once, which only saves them asking.
    /// </summary>
    public void End(TransactionId decidedBelow, GroupOutputs outputs)
    {
        for (int turn = 0; turn <= _votes && turn < _values.Length; turn++)
        {
            outputs.Calls.Add(CallTo(PartAt(turn), new FinishPart(Transaction.Id, decidedBelow, IsCommitted: false)));
        }
    }

    private TransactionMessage? Decide()
    {
        TransactionId id = Transaction.Id;
        if (_refusal is null && _votes == _values.Length && !NeedsClaims)
        {
            byte[] values = WantsValues ? TransactionValues.Join([Transaction.Effects!.Values, .. _values]) : [];
            return new DecideTransaction(id, StoredResult.Done(Slot.None, values));
        }

        if (_fate == Fate.Committed && (!WantsValues || _refusal is not null))
        {
            return new DecideTransaction(id, StoredResult.Done(Slot.None, default) with { ValueLayout = WantsValues ? LayoutTable.Lost : 0 });
        }

        if (_refusal is null || (Agent is not null && _fate is null))
        {
            return null;
        }

        Invariant.Require(_fate != Fate.Committed, $"the transaction {id} aborts, and its last agent has committed");

        // The last agent has ended a deadlock. An abort by another group may stand for a rejection whose delegates have run.
        bool restarts = _fate == Fate.NeverRan && PartAt(_votes) == Agent && _refusal is { Status: CallStatus.Aborted, Slot: > 0 };
        bool mustClaim = VoteCodec.Read(_refusal) == Vote.StartAgain;
        if (restarts || (_fate == Fate.NeverRan && mustClaim))
        {
            return new RestartTransaction(id);
        }

        // A client runs its transaction again only after an abort without a code.
        return new DecideTransaction(id, mustClaim ? _refusal with { Code = "" } : _refusal);
    }

    private void Claim(GroupOutputs outputs)
    {
        Invariant.Require(NeedsClaims && Agent is null, $"the transaction {Transaction.Id} has all votes, and is not decided");
        if (_claim is null)
        {
            _claim = new ClaimCall(applier.Description, applier.Contract.Name, Transaction.Id) { Gained = Gained, Gainers = [.. _gainers] };
            outputs.Calls.Add(_claim);
        }
    }

    private void AskNext(TransactionId decidedBelow, long nowMs, GroupOutputs outputs)
    {
        int part = PartAt(_votes);
        var prepare = new PreparePart(Transaction.Id, decidedBelow, Transaction.CommandId, Transaction.Address, Transaction.Others[part].Steps)
        {
            Kind = part == Agent
                ? WantsValues ? SystemCommandKind.CommitWithValues : SystemCommandKind.Commit
                : WantsValues ? SystemCommandKind.PrepareWithValues : SystemCommandKind.Prepare,
            ValueRoom = _valueRoom,
        };
        Invariant.Require(!prepare.RunsLast || _votes == _values.Length - 1, $"the last agent of {Transaction.Id} is asked after {_votes} votes");
        _abandonAtMs = part < _votes ? nowMs + DeadlockMs : long.MaxValue;
        outputs.Calls.Add(CallTo(part, prepare));
    }

    /// <summary>The groups vote in their order, except for the last agent.</summary>
    private int PartAt(int turn) => Agent is not int agent || turn < agent ? turn : turn < _values.Length - 1 ? turn + 1 : agent;

    private TransactionCall CallTo(int part, TransactionMessage message) =>
        new(Transaction.Id, part, Transaction.Others[part].Address, message) { Layout = layout, LastAgent = Transaction.LastAgent };
}
