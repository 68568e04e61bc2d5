using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>Describes an update as a step. Called by generated code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DikeWorkflowUpdateType
{
    /// <summary>The step, whose values are the requests with their callers' tickets.</summary>
    public static WorkflowStepType Of<TRequest, TReply>(string name, string command, WorkflowValues.Member<(TRequest, Deferred<TReply>)> member) =>
        new(name, command, 0, false, WorkflowValues.Of(member))
        {
            TicketOf = static value =>
            {
                (_, Deferred<TReply> ticket) = ((TRequest, Deferred<TReply>))value;
                return new(ticket.Slot, ticket.CommandId);
            },
        };
}
