using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Shards.Backup;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>The node's part of the admission rules. <see cref="CallAdmission"/> has their order.</summary>
internal sealed class NodeAdmission(ShardSetup setup, GroupTable groups, NodeSide node, SpaceWatch space, MemoryGuard memory, BackupFences fences)
    : INodeAdmission
{
    /// <summary>How long the nodes of a new cluster may take to connect.</summary>
    private const int ConnectMs = 5_000;

    private readonly DescribedParts _parts = new(setup.Machines.Find);

    public CallResult? RefuseBeforeRestore(in IncomingCall call) =>
        setup.RestoreGate.Refuses(call.Call, call.AppliedRing) ? call.RetryLater(RestoreGate.Reason) : null;

    /// <summary>The client retries these answers, because a new cluster reaches its feature level within moments.</summary>
    public CallResult? RefuseBeforeUpgrade(in IncomingCall call)
    {
        // A new cluster begins at the floor, whose rules its first commands must not get.
        if (call.Call is { Group: not 0, IsQuery: false } && call.AppliedRing.Version.Number == 0)
        {
            bool isNew = setup.Identity.Boot == 1 && call.Now.MonotonicMs - node.StartedAtMs < ConnectMs;
            int next = setup.Features.Active + 1;
            if (setup.Features.IsAboutToReach(next, expectsAbsent: isNew))
            {
                return call.RetryLater(setup.Features.Refuse(next));
            }
        }

        if (call.Stamp is { } stamp && RefuseIdempotencyKeys(new TimeSpan(stamp.Retention)) is { } held)
        {
            return call.RetryLater($"idempotency keys cannot be used yet. {held}");
        }

        return null;
    }

    public void Describe(ref IncomingCall call)
    {
        if (call.Command is BeginTransaction begin && _parts.Describe(begin, call.Call.Machine) is { Length: > 0 } layout)
        {
            call.Replace(begin with { Layout = layout });
        }
    }

    public MachineContract? FindContract(string machine) => setup.Machines.Find(machine)?.Contract;

    public CallResult? RefuseWithoutSpace(in IncomingCall call) => space.Of(groups.Find(call.Call.Group)!) switch
    {
        null => null,
        { IsPassing: true } shortage => call.RetryLater(shortage.Reason),
        var shortage => Answer.Overloaded(call.Ticket, shortage.Reason),
    };

    public CallResult? RefuseDuringBackup(in IncomingCall call) => call.RetryLater(fences.Refuse(call.Call, call.Command, call.Now.MonotonicMs));

    public CallResult? RefuseWithoutMemory(in IncomingCall call)
    {
        if (memory.Of(groups.Find(call.Call.Group)!) is not { Memory: { } pressure } shortage)
        {
            return null;
        }

        // A result takes the place of its effect.
        bool freesMemory = call.Call.Purpose == CallPurpose.Results || (call.Call.Purpose == CallPurpose.Messages && shortage.IsOfMessages);
        return !freesMemory && !call.IsRepeatAt(call.LogTime) && Growth.IsLikely(call.Call, call.Command, call.AppliedRing, pressure)
            ? Growth.Refuse(call.Ticket, call.Call, shortage.Reason)
            : null;
    }

    public CallResult? RefuseWithFullSessions(in IncomingCall call) =>
        memory.Sessions.IsCrowded ? memory.Sessions.Refuse(call, isHeapFull: memory.Of(groups.Find(call.Call.Group)!) is not null) : null;

    // A key that is stamped with a late time expires when the time is corrected, and its command could run twice.
    private string? RefuseIdempotencyKeys(TimeSpan retention) => node.Core.PossibleLag > retention / 10
        ? "No two clocks have agreed since this node started, so a key could expire early. Start the other nodes, or correct their clocks."
        : null;
}
