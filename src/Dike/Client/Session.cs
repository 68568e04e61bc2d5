using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// One session of the client: gives out the ids of commands and knows up to where they have been answered.
/// Always holds: no sequence is given out twice, and <see cref="AnsweredUpTo"/> covers only sequences whose answer has arrived or that can never be
/// sent again. Owned by <see cref="ClientCore"/>.
/// </summary>
internal sealed class Session(long start, ulong nonce)
{
    /// <summary>
    /// How many ids may lie ahead of <see cref="AnsweredUpTo"/>. Groups keep the results of all of them, and refuse a session that leaves twice as many open: one command that
    /// waits for long would block all others.
    /// </summary>
    public const int MaxAhead = 8_192;

    private readonly HashSet<ulong> _answeredAhead = [];
    private ulong _lastGiven;

    /// <summary>
    /// All sequences up to this one are answered. Nodes drop their results once told, so a sequence may be covered only when nobody will ask for its
    /// result again. That is why a command with an unknown outcome is never marked: its caller may retry under the same id, and would be told
    /// "answered before" instead of what became of it. It holds this number back, and the client goes on in a new session.
    /// </summary>
    public ulong AnsweredUpTo { get; private set; }

    /// <summary>Whether it gives out no more ids for good: it has expired, or has a command whose outcome its caller may still ask for.</summary>
    public bool IsRetired { get; private set; }

    /// <summary>Whether it may give out another id.</summary>
    public bool CanGive => !IsRetired && _lastGiven - AnsweredUpTo < MaxAhead;

    /// <summary>Whether one that was held back may go on for a good while.</summary>
    public bool HasRested => !IsRetired && _lastGiven - AnsweredUpTo <= MaxAhead / 2;

    public CommandId Next()
    {
        WireFormat.Require(CanGive);
        return new CommandId(start, nonce, ++_lastGiven);
    }

    public void Retire() => IsRetired = true;

    public void MarkAnswered(CommandId id)
    {
        WireFormat.Require(id.SessionStart == start && id.SessionNonce == nonce);
        WireFormat.Require(id.Sequence > AnsweredUpTo && id.Sequence <= _lastGiven);
        if (id.Sequence > AnsweredUpTo + 1)
        {
            _answeredAhead.Add(id.Sequence);
            return;
        }

        do
        {
            AnsweredUpTo++;
        }
        while (_answeredAhead.Remove(AnsweredUpTo + 1));
    }
}
