using System.Collections.Immutable;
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

    /// <summary>How many bytes of results may be answered ahead of <see cref="AnsweredUpTo"/>. Without releases, a group keeps them.</summary>
    public const int MaxAheadBytes = 256 << 10;

    /// <summary>What a result counts besides its value: so little that small results reach both limits at once.</summary>
    private const int ResultBytes = 32;

    // The bytes of each result.
    private readonly Dictionary<ulong, int> _answeredAhead = [];
    private ulong _lastGiven;
    private ulong _highestAnswered;
    private long _aheadBytes;
    private long _freedBytes;

    /// <summary>The group that its commands go to.</summary>
    public int Group { get; init; }

    /// <summary>The bytes of all results up to <see cref="AnsweredUpTo"/>.</summary>
    public long AnsweredBytes { get; private set; }

    /// <summary>The bytes of answered results that the group may still keep, because neither a command nor a release has told it.</summary>
    public long HeldBytes => AnsweredBytes + _aheadBytes - _freedBytes;

    /// <summary>Whether a command that waits or was abandoned keeps <see cref="AnsweredUpTo"/> from covering later answers.</summary>
    public bool IsHeldBack => _answeredAhead.Count > 0;

    /// <summary>Whether <see cref="ReleaseSchedule"/> lists it, which saves a search for each answer.</summary>
    public bool IsScheduled { get; set; }

    /// <summary>
    /// All sequences up to this one are answered. Nodes drop their results once told, so a sequence may be covered only when nobody will ask for its
    /// result again. That is why a command with an unknown outcome is never marked: its caller may retry under the same id, and would be told
    /// "answered before" instead of what became of it. It holds this number back, and the client goes on in a new session.
    /// </summary>
    public ulong AnsweredUpTo { get; private set; }

    /// <summary>Whether it gives out no more ids for good: it has expired, or has a command whose outcome its caller may still ask for.</summary>
    public bool IsRetired { get; private set; }

    /// <summary>Whether its next release ends a ticket, which a command could otherwise complete for a caller that has left.</summary>
    public bool HasLapsed { get; private set; }

    /// <summary>Whether it may give out another id.</summary>
    public bool CanGive => !IsRetired && _lastGiven - AnsweredUpTo < MaxAhead && _aheadBytes < MaxAheadBytes;

    /// <summary>Whether one that was held back may go on for a good while.</summary>
    public bool HasRested => !IsRetired && _lastGiven - AnsweredUpTo <= MaxAhead / 2 && _aheadBytes <= MaxAheadBytes / 2;

    public CommandId Next()
    {
        WireFormat.Require(CanGive);
        return new CommandId(start, nonce, ++_lastGiven);
    }

    public void Retire() => IsRetired = true;

    /// <summary>Gives up a command whose outcome nobody will ask for.</summary>
    public void Lapse(CommandId id)
    {
        MarkAnswered(id);
        HasLapsed = true;
    }

    public void MarkAnswered(CommandId id, int valueBytes = 0)
    {
        WireFormat.Require(id.SessionStart == start && id.SessionNonce == nonce);
        WireFormat.Require(id.Sequence > AnsweredUpTo && id.Sequence <= _lastGiven);
        _highestAnswered = Math.Max(_highestAnswered, id.Sequence);
        int bytes = ResultBytes + valueBytes;
        if (id.Sequence > AnsweredUpTo + 1)
        {
            _answeredAhead.Add(id.Sequence, bytes);
            _aheadBytes += bytes;
            return;
        }

        AnsweredUpTo++;
        AnsweredBytes += bytes;
        while (_answeredAhead.Remove(AnsweredUpTo + 1, out bytes))
        {
            AnsweredUpTo++;
            AnsweredBytes += bytes;
            _aheadBytes -= bytes;
        }
    }

    /// <summary>The group has applied a command that was sent when <see cref="AnsweredBytes"/> had this value.</summary>
    public void MarkFreed(long answeredBytes) => _freedBytes = Math.Max(_freedBytes, answeredBytes);

    /// <summary>Says which results the group need not keep, and counts them as freed.</summary>
    public SessionRelease Release()
    {
        ImmutableArray<ulong>.Builder kept = ImmutableArray.CreateBuilder<ulong>();
        for (ulong sequence = AnsweredUpTo + 1; sequence < _highestAnswered; sequence++)
        {
            if (!_answeredAhead.ContainsKey(sequence))
            {
                kept.Add(sequence);
            }
        }

        HasLapsed = false;
        MarkFreed(AnsweredBytes + _aheadBytes);
        return new SessionRelease(start, nonce, _highestAnswered, kept.DrainToImmutable());
    }
}
