namespace Dike.Workflows;

/// <summary>An update that a workflow has taken. Its caller waits for the first answer, and further answers are ignored.</summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TReply">The type of the reply.</typeparam>
public sealed class DikeWorkflowUpdate<TRequest, TReply>
    where TRequest : class
{
    private readonly WorkflowHistory _history;
    private readonly StoredEvent _source;
    private readonly Deferred<TReply> _ticket;

    internal DikeWorkflowUpdate(WorkflowHistory history, StoredEvent source, TRequest request, Deferred<TReply> ticket)
    {
        _history = history;
        _source = source;
        _ticket = ticket;
        Request = request;
    }

    /// <summary>What the caller has sent.</summary>
    public TRequest Request { get; }

    /// <summary>Answers the caller. The value is written at once, so later changes of it do not reach the caller.</summary>
    /// <param name="value">What the caller gets.</param>
    public void Reply(TReply value) => _history.Live?.Updates.Complete(_source, _ticket, value);

    /// <summary>Gives the caller a <see cref="CommandRejectedException"/>. Unlike a validator's refusal, it takes nothing back.</summary>
    /// <param name="code">A code for programs, not empty.</param>
    /// <param name="message">An explanation for people.</param>
    /// <exception cref="ArgumentException"><paramref name="code"/> is empty.</exception>
    public void Reject(string code, string? message = null)
    {
        Rejection rejection = Dike.Reply.Reject(code, message);
        _history.Live?.Updates.RejectTaken(_source, rejection);
    }

    /// <inheritdoc cref="Reject(string, string?)"/>
    /// <remarks>An interpolated string that stands here is written in the invariant culture.</remarks>
    public void Reject(string code, ref RejectionMessage message) => Reject(code, message.Take());
}
