namespace Dike.Node.Groups;

/// <summary>
/// Forgets the callers that wait no more, wherever they wait. That takes a pass over all calls, so cancellations share one: it runs when they are
/// a good part of those, or else at the next tick. Nothing replicated changes. Owned by the <see cref="RingCore"/>.
/// </summary>
internal sealed class AbandonedCalls(PendingCommands commands, Reader reader, Responder responder)
{
    /// <summary>How many waiting calls a cancellation pays for in a pass.</summary>
    private const int CallsPerCancellation = 8;

    private readonly HashSet<CallTicket> _canceled = [];

    /// <summary>Whether it needs a tick.</summary>
    public bool IsBusy => _canceled.Count > 0;

    /// <summary>The caller's connection is gone.</summary>
    public void Abandon(object owner) => Forget(ticket => ReferenceEquals(ticket.Owner, owner));

    public void Cancel(CallTicket ticket)
    {
        _canceled.Add(ticket);
        if (_canceled.Count * CallsPerCancellation >= commands.Count + reader.Waiting + responder.Waiting + responder.Computing)
        {
            ForgetCanceled();
        }
    }

    public void ForgetCanceled()
    {
        if (IsBusy)
        {
            Forget(_canceled.Contains);
            _canceled.Clear();
        }
    }

    private void Forget(Predicate<CallTicket> isGone)
    {
        commands.Abandon(isGone);
        reader.Abandon(isGone);
        responder.Abandon(isGone);
    }
}
