using Dike.Wire;

namespace Dike.Workflows;

// The commands of updates.
public sealed partial class WorkflowEngine<T>
{
    /// <summary>Brings an update. The caller gets its answer at once if this command reaches that, and otherwise waits on a ticket.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="context">The command's context.</param>
    /// <param name="name">The name of the step's type.</param>
    /// <param name="request">What the caller has sent.</param>
    /// <param name="rejectLater">Names the command behind <see cref="RejectUpdate"/>.</param>
    public Reply<TReply> Update<TRequest, TReply>(
        T machine, CommandContext context, string name, TRequest request, Action<Schedule<T>, Deferred<bool>, string, string?> rejectLater)
    {
        context.RequireLevel(FeatureLevels.WorkflowScopes);
        WorkflowInstance<T> instance = OpenSuspended(machine, context);
        WorkflowHistory history = instance.History;
        if (history.Phase != WorkflowPhase.Running)
        {
            return UpdateCallers.RefusalIn(history.Phase);
        }

        if (history.Events.Count >= WorkflowReplay.MaxSteps
            && history.Events.Count(one => one.IsUnread && one.Signal == name) >= WorkflowReplay.MaxSteps)
        {
            return Reply.Reject("too-many-updates", "The workflow has 1,000 waiting updates of this type. Wait until it has taken some.");
        }

        Reply<TReply> later = Reply.Defer(out Deferred<TReply> ticket);
        int value = Catalog.Steps[name].Values!.Add(machine, (request, ticket));
        history.Events.Add(new StoredEvent(context.Time.UtcTicks, -1, name, value, IsUnread: true));
        instance.Updates.ExpectOwn();
        instance.Advance();
        if (instance.Updates.OwnAnswer is not Rejection rejection)
        {
            return instance.Updates.OwnAnswer as Reply<TReply>? ?? later;
        }

        if (instance.Updates.IsOwnRefused)
        {
            return rejection;
        }

        // A rejection of this command would roll back what the workflow has done with the update.
        rejectLater(context.After(machine, TimeSpan.Zero), new(ticket.Slot, ticket.CommandId), rejection.Code, rejection.Message);
        return later;
    }

    /// <summary>Rejects the caller of an update that the workflow has taken in the command that brought it.</summary>
    public Reply RejectUpdate(T machine, CommandContext context, Deferred<bool> ticket, string code, string? message)
    {
        WorkflowInvariant.Require(Catalog.HasUpdates && machine is not null, "a workflow without updates rejects one");
        context.Reject(ticket, code, message);
        return Reply.Done;
    }
}
