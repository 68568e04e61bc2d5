using Dike;

namespace Locks;

/// <summary>The right to use a resource. Each grant has a higher fencing token than all before it.</summary>
public sealed record Grant(string Owner, long Token, DateTimeOffset Until);

/// <summary>A fair lock that frees itself if its holder stops renewing it. Each key is one lock.</summary>
[StateMachine]
public sealed partial class Lease
{
    private const int MaxWaiters = 100;

    private readonly Queue<(string Owner, TimeSpan Duration, Deferred<Grant> Ticket)> _waiters = [];
    private Grant? _holder;
    private long _lastToken;

    /// <summary>Answers when the caller holds the lock. A caller that gives up loses its place.</summary>
    [Command]
    public Reply<Grant> Acquire(string owner, TimeSpan duration, CommandContext context)
    {
        if (!IsValid(duration))
        {
            return InvalidDuration();
        }

        if (_holder is null)
        {
            return Hold(new Grant(owner, _lastToken + 1, context.Time + duration), context);
        }

        if (_waiters.Count == MaxWaiters)
        {
            return Reply.Reject("too-many-waiters", "try again later");
        }

        Reply<Grant> later = Reply.Defer(out Deferred<Grant> ticket);
        _waiters.Enqueue((owner, duration, ticket));
        return later;
    }

    [Command]
    public Reply<Grant> Renew(long token, TimeSpan duration, CommandContext context)
    {
        if (_holder?.Token != token)
        {
            return Reply.Reject("lease-lost", "acquire the lock again");
        }

        return IsValid(duration) ? Hold(_holder with { Until = context.Time + duration }, context) : InvalidDuration();
    }

    /// <summary>Does nothing if the lease has already ended.</summary>
    [Command]
    public void Release(long token, CommandContext context)
    {
        if (_holder?.Token == token)
        {
            PassOn(context);
        }
    }

    [Query]
    public Grant? Holder() => _holder;

    /// <summary>Run by the holder's timer. Renewing and releasing cancel that.</summary>
    [Command(Internal = true)]
    internal void Expire(CommandContext context)
    {
        if (_holder?.Until <= context.Time)
        {
            PassOn(context);
        }
    }

    private static bool IsValid(TimeSpan duration) => duration > TimeSpan.Zero && duration <= TimeSpan.FromMinutes(10);

    private static Rejection InvalidDuration() => Reply.Reject("invalid-duration", "give a positive duration of up to 10 minutes");

    private Grant Hold(Grant grant, CommandContext context)
    {
        context.Cancel(this).Expire();
        context.At(this, grant.Until).Expire();
        _lastToken = grant.Token;
        return _holder = grant;
    }

    private void PassOn(CommandContext context)
    {
        context.Cancel(this).Expire();
        _holder = null;
        while (_holder is null && _waiters.TryDequeue(out (string Owner, TimeSpan Duration, Deferred<Grant> Ticket) next))
        {
            // A waiter that has given up still gets its turn, and its lease then expires.
            var grant = new Grant(next.Owner, _lastToken + 1, context.Time + next.Duration);
            if (context.Complete(next.Ticket, grant))
            {
                Hold(grant, context);
            }
        }
    }
}
