namespace Dike.Workflows;

/// <inheritdoc cref="IUpdateWait"/>
internal sealed class UpdateWait<TRequest, TReply>(WorkflowReplay replay, WorkflowStepType type, Func<TRequest, Reply>? validate) : IUpdateWait
    where TRequest : class
{
    public bool Refuses(StoredEvent update)
    {
        if (validate is null || !type.Values!.TryGet(replay.Machine, update.Value, out object? value))
        {
            return false;
        }

        int steps = replay.Steps.Count;
        Reply verdict = Validate((((TRequest, Deferred<TReply>))value!).Item1);
        if (replay.Steps.Count != steps)
        {
            replay.Fault = $"the validator of {type.Name} makes a step, and may only read";
        }

        // An update that was taken stays so, also if an edit has made the validator stricter.
        if (!verdict.IsRejected || !update.IsUnread)
        {
            return false;
        }

        replay.RefusedUpdates.Add((update, Reply.Reject(verdict.Code!, verdict.Message)));
        return true;
    }

    public object Wrap(StoredEvent update, object value)
    {
        (TRequest request, Deferred<TReply> ticket) = ((TRequest, Deferred<TReply>))value;
        return new DikeWorkflowUpdate<TRequest, TReply>(replay.History, update, request, ticket);
    }

    /// <summary>A caller's input must not fail the instance. The exception's message can differ between hosts, so only its type is told.</summary>
    private Reply Validate(TRequest request)
    {
        try
        {
            return validate!(request);
        }
        catch (Exception exception) when (!ProcessFailure.Is(exception))
        {
            return Reply.Reject("invalid", $"The workflow's validator has thrown {exception.GetType().Name}. The update was not applied.");
        }
    }
}
