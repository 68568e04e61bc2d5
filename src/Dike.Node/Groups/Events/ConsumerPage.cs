using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>What a consumer gets next: events, and then the states of keys, which have the form of events.</summary>
/// <param name="Events">In their order.</param>
/// <param name="States">Each reflects all events up to the end of the page.</param>
/// <param name="End">The consumer's position after it.</param>
internal sealed record ConsumerPage(ImmutableArray<StoredEvent> Events, ImmutableArray<StoredEvent> States, ConsumerPosition End)
{
    private const int MaxBytes = 4 << 20;

    /// <summary>Keys may be on disk, and the group's commands wait meanwhile.</summary>
    private const int MaxLookups = 1_024;

    public int Count => Events.Length + States.Length;

    public StoredEvent First => Events.IsEmpty ? States[0] : Events[0];

    public bool IsOneEvent => Events.Length == 1 && States.IsEmpty;

    /// <summary>What the user's code threw for the last state, or null.</summary>
    public Exception? ExportFailure { get; private init; }

    /// <summary>It can be empty and still move the position.</summary>
    public static ConsumerPage After(ConsumerPosition at, int size, AppliedRing applier)
    {
        EventQueue retained = applier.Events.Retained;
        int first = retained.IndexAfter(at.Through);
        if (first < retained.Count && !retained[first].IsPublished)
        {
            // A page of its own moves the position, so that a failing event is always the next one.
            int last = Enumerable.Range(first, retained.Count - first).TakeWhile(index => !retained[index].IsPublished).Last();
            return new([], [], at with { Through = retained[last].Sequence });
        }

        if (at.StatesAfter is null)
        {
            ImmutableArray<StoredEvent> next = EventReads.Take(retained.After(at.Through), size, MaxBytes, out _);
            return new(next, [], at with { Through = next[^1].Sequence });
        }

        // A state that is yet to come reflects its key's events. A forgotten key has none, and an earlier attempt may have delivered it.
        StoredEvent[] seen = [.. retained.After(at.Through).Take(MaxLookups)];
        IEnumerable<StoredEvent> needed = seen.Where(one => string.CompareOrdinal(one.Key, at.StatesAfter) <= 0 || !applier.States.Contains(one.Key));
        ImmutableArray<StoredEvent> events = EventReads.Take(needed, size, MaxBytes, out bool hasMore);
        long through = hasMore ? events[^1].Sequence : Math.Max(at.Through, seen.LastOrDefault().Sequence);
        var page = new ConsumerPage(events, [], at with { Through = through });

        // States follow only the last event, so that one sequence says what they all reflect.
        return retained.HasAfter(through) ? page : page.WithStates(Math.Min(size - events.Length, MaxLookups), applier);
    }

    private ConsumerPage WithStates(int room, AppliedRing applier)
    {
        List<StoredEvent> states = [];
        long bytes = Events.Sum(one => one.Bytes);
        string[] keys = [.. applier.States.KeysBehind(End.StatesAfter).Take(room + 1)];
        Exception? failure = null;
        while (states.Count < Math.Min(room, keys.Length) && bytes < MaxBytes && failure is null)
        {
            string key = keys[states.Count];
            byte[] state = applier.States.TryExportRecord(key, out KeyRecord record, out failure) ? record.Bytes.ToArray() : [];
            ulong salt = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{applier.Description.Ring}\n{key}"));

            // Above 0 even without events, because a sink writes only what is above its last sequence.
            states.Add(new StoredEvent(Math.Max(1, applier.Events.Last), salt, applier.LogTime, key, 0, state));
            bytes += states[^1].Bytes;
        }

        string? last = states.Count == 0 ? End.StatesAfter : states[^1].Key;
        return new(Events, [.. states], End with { StatesAfter = states.Count == keys.Length ? null : last }) { ExportFailure = failure };
    }
}
