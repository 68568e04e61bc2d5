using Dike.Client;
using Dike.Wire;

namespace Dike.Locks;

/// <summary>Joins the partitions' answers into transactions, and finds what each waits for.</summary>
/// <param name="table">The rings.</param>
/// <param name="answers">One for each of their partitions, in order; null where no leader answered.</param>
internal sealed class WaitGraph(RoutingTable table, (RingPartition At, GroupLocks? Locks)[] answers)
{
    private readonly HashSet<RingPartition> _silent = [.. answers.Where(answer => answer.Locks is null).Select(answer => answer.At)];

    private readonly Dictionary<int, RingPartition> _byGroup =
        table.Rings.SelectMany(ring => ring.Partitions).Zip(answers).ToDictionary(pair => pair.First.Group, pair => pair.Second.At);

    private IEnumerable<Placed> Parts => answers.SelectMany(answer => (answer.Locks?.Parts ?? []).Select(part => new Placed(answer.At, part)));

    private ILookup<(RingPartition, string), string> Holders => field ??= Parts
        .SelectMany(one => one.Locks, (one, held) => (one.At, held.Key, one.Part.Id))
        .ToLookup(held => (held.At, held.Key), held => held.Id);

    public TransactionReport ToReport()
    {
        IEnumerable<OpenTransaction> transactions =
            from parts in Parts.GroupBy(one => one.Part.Id)
            where parts.Any(one => one.Part.State == PartState.Prepared)
            let start = new DateTimeOffset(parts.First().Part.Time, TimeSpan.Zero)
            let wait = WaitOf([.. parts])
            orderby start
            select new OpenTransaction(parts.Key, start, [.. parts.SelectMany(one => one.Locks)], wait.Text, wait.Holder);
        IEnumerable<string> problems = answers.Where(answer => answer.Locks?.Omitted != 0).Select(answer => answer.Locks is { } locks
            ? $"{locks.Omitted} more transactions in {answer.At} are not listed."
            : $"No leader of {answer.At} answered, so its locks are not listed.");
        return new TransactionReport(
            [.. transactions], table.Version > 0 ? [.. problems] : [.. problems, "The node that was asked may not know all rings yet."]);
    }

    private (string Text, string? Holder) WaitOf(Placed[] parts)
    {
        if (Array.Find(parts, one => one.Part.State == PartState.Queued) is { } queued)
        {
            string key = queued.Part.Keys.Select(one => one.Key).MaxBy(wanted => Holders.Contains((queued.At, wanted))) ?? "";
            string? holder = Holders[(queued.At, key)].FirstOrDefault();
            string place = key.Length == 0 ? queued.At.ToString() : $"key '{key}' in {queued.At}";
            return (holder is null ? $"its turn at {place}" : $"{place}, held by {holder}", holder);
        }

        OpenPart? coordinator = Array.Find(parts, one => !one.Part.Others.IsEmpty)?.Part;
        if (coordinator?.State == PartState.Committed)
        {
            return ($"its commit to reach {Name(parts.First(one => one.Part.State == PartState.Prepared).At)}", null);
        }

        if ((coordinator?.Others ?? []).Select(Find).Except(parts.Select(one => one.At)).Select(Name).FirstOrDefault() is { } voter)
        {
            return ($"the vote of {voter}", null);
        }

        int group = parts[0].Part.Coordinator;
        return ($"the decision of {(_byGroup.TryGetValue(group, out RingPartition at) ? Name(at) : $"group {group}")}", null);
    }

    private RingPartition Find(GroupAddress address) =>
        new(address.Ring, table.Rings.FirstOrDefault(ring => ring.Name == address.Ring)?.PartitionOf(address.Key) ?? 0);

    private string Name(RingPartition at) => _silent.Contains(at) ? $"{at}, which does not answer" : at.ToString();

    private sealed record Placed(RingPartition At, OpenPart Part)
    {
        public IEnumerable<KeyLock> Locks =>
            Part.State == PartState.Prepared ? Part.Keys.Select(one => new KeyLock(At.Ring, At.Partition, one.Key, one.Waiters)) : [];
    }
}
