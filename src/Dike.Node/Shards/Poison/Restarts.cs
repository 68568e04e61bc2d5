using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>
/// Ends the node if only a new process can get past the user's code: nothing stops a running handler, and a halted replica does not open again.
/// It marks a command first, so that the next start need not search for it. Owned by the shard.
/// </summary>
/// <remarks>A slot that some replica may have finished is left alone. It cannot be rejected, so it gets all the time that it needs.</remarks>
internal sealed class Restarts(ShardSetup setup, GroupTable groups)
{
    public void OnEndless(HandlerIsEndless endless)
    {
        if (endless.Running.Find(endless.Number) is not { } call || groups.Find(call.Group.Group.Value)?.Log is not { } log)
        {
            return;
        }

        if (call.IsQuery() || TryMark(log.Description.Group, call.Slot, ApplyGuard.MaxAttempts))
        {
            endless.Abandon();
            setup.EndNode(new RestartNeededException(
                $"{call.Describe()} has used the processor for {endless.Limit.TotalSeconds:0.#} s and cannot be stopped. "
                + "If that handler needs more time, raise Dike:Limits:MaxHandlerTime on all nodes."));
        }
    }

    /// <summary>Something else may have taken the memory, so the command gets another attempt in the new process.</summary>
    public void OnHalted(GroupHost host, Exception error)
    {
        if (error is GroupHaltedException { InnerException: OutOfMemoryException or InsufficientExecutionStackException } halt
            && TryMark(host.Description.Group, halt.Slot, attempt: 1))
        {
            setup.EndNode(new RestartNeededException(halt.Message, halt));
        }
    }

    private bool TryMark(GroupId group, Slot slot, int attempt)
    {
        if (setup.Finished.Of(group) is not { } finished || slot <= finished)
        {
            return false;
        }

        ApplyMark open = setup.Marks.Read(group).Mark;
        if (!open.Contains(slot) || open.Attempt < attempt)
        {
            setup.Marks.Save(group, new ApplyMark(slot, slot, attempt));
        }

        return true;
    }
}
