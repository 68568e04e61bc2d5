using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>One caller's session in a group: which of its commands took effect here, and what they came to. Replicated state; owned by the <see cref="SessionTable"/>.</summary>
internal sealed class Session(SessionId id)
{
    private readonly OpenResults _open = new();

    public SessionId Id { get; } = id;

    /// <summary>The caller has the answers of all sequences up to it; nothing of them is kept.</summary>
    public ulong AnsweredUpTo { get; private set; }

    /// <summary>The log time of its last command.</summary>
    public long LastUsed { get; private set; }

    /// <summary>Results the caller may still ask for, in the order of their sequences.</summary>
    public ReadOnlySpan<(ulong Sequence, StoredResult Result)> Open => _open.All;

    public StoredResult? Find(ulong sequence) => _open.Find(sequence);

    public void Use(long logTime)
    {
        Invariant.Require(logTime >= LastUsed, $"log time {logTime}, last used {LastUsed}");
        LastUsed = logTime;
    }

    /// <summary>Drops what the caller has acknowledged. An older statement than the last one changes nothing.</summary>
    public void Acknowledge(ulong answeredUpTo)
    {
        if (answeredUpTo <= AnsweredUpTo)
        {
            return;
        }

        AnsweredUpTo = answeredUpTo;
        _open.DropThrough(answeredUpTo);
    }

    /// <summary>Keeps the result of a command that was just executed. A second result for a sequence would mean a second execution.</summary>
    public void Store(ulong sequence, StoredResult result)
    {
        Invariant.Require(sequence > AnsweredUpTo, $"sequence {sequence}, answered up to {AnsweredUpTo}");
        bool isNew = _open.TryAdd(sequence, result);
        Invariant.Require(isNew, $"sequence {sequence} of session {Id}");
    }

    /// <summary>Puts the answer that a later command gave in the place of the open ticket. An answer that was given stays: a retry must get the same one.</summary>
    public void Complete(ulong sequence, StoredResult result)
    {
        StoredResult? ticket = Find(sequence);
        Invariant.Require(!result.IsDeferred && ticket is { Status: CallStatus.Deferred }, $"sequence {sequence} of session {Id}");
        Invariant.Require(ticket.Slot == result.Slot, $"ticket of slot {ticket.Slot}, answer for slot {result.Slot}");
        _open.Replace(sequence, result.Ending(ticket));
    }

    /// <summary>Puts what a command has come to in the place of the word that it waits, unless the caller has given that up.</summary>
    /// <returns>What is kept now, or null.</returns>
    public StoredResult? EndWait(ulong sequence, StoredResult result)
    {
        if (Find(sequence) is { } waiting)
        {
            Invariant.Require(waiting.Status == CallStatus.Waiting, $"sequence {sequence} of session {Id} is {waiting.Status}");
            _open.Replace(sequence, result.Ending(waiting));
        }

        return Find(sequence);
    }

    public void ReplaceAll(Func<StoredResult, StoredResult> replace)
    {
        foreach ((ulong sequence, StoredResult result) in Open)
        {
            _open.Replace(sequence, replace(result));
        }
    }

    /// <summary>Takes over the computations of this process from a session that is thrown away.</summary>
    public void AdoptReplies(Session other)
    {
        foreach ((ulong sequence, StoredResult result) in other.Open)
        {
            if (result.Reply is not null && Find(sequence) is { IsComputedElsewhere: true } own)
            {
                _open.Replace(sequence, own with { Reply = result.Reply });
            }
        }
    }
}

/// <summary>A session's 128 bits: its start, and 64 random bits that tell sessions of the same instant apart.</summary>
/// <param name="Start">The start, in ticks of UTC, from a node's welcome.</param>
/// <param name="Nonce">The random bits.</param>
internal readonly record struct SessionId(long Start, ulong Nonce) : IComparable<SessionId>
{
    public static SessionId Of(CommandId commandId) => new(commandId.SessionStart, commandId.SessionNonce);

    public int CompareTo(SessionId other)
    {
        int byStart = Start.CompareTo(other.Start);
        return byStart != 0 ? byStart : Nonce.CompareTo(other.Nonce);
    }
}
