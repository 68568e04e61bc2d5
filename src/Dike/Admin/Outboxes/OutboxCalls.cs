using System.Collections.Immutable;
using Dike.Client;
using Dike.Wire;

namespace Dike.Outboxes;

/// <summary>Takes one request of an operator to the leaders of partitions. A partition that fails does not stop the others.</summary>
internal sealed class OutboxCalls(IDikeAdmin admin, OutboxFilter filter, CancellationToken cancellationToken)
{
    private readonly ToolChannel _tools = ToolChannel.Of(admin);
    private readonly Lock _gate = new();

    public async Task<OutboxReport> ListAsync(int maxEntries)
    {
        (List<RingOutbox> totals, ImmutableArray<DikeOutboxEntry> first, long selected) = ([], [], 0);
        PartitionProblem[] problems = await ReadAllAsync(maxEntries, page =>
        {
            totals.Add(page.Totals);
            selected += page.Selected;
            first = [.. first.Concat(page.Entries).OrderByDescending(entry => (entry.IsDeadLetter, entry.Age)).Take(maxEntries)];
        }).ConfigureAwait(false);
        return new OutboxReport([.. RingOutbox.Sum(totals)], first, selected - first.Length, PartitionProblem.TextsOf(problems));
    }

    public Task<OutboxChange> OrderAsync(OutboxAction action, OutboxEntryId? id = null) => OrderAsync(
        SystemCommandKind.OutboxOrder,
        new OutboxOrder(action, (OutboxLists)filter.Parts, id?.Sequence ?? 0, filter.PeerRing ?? "").Write,
        (_, group) => id is null || group == id.Value.Group);

    /// <summary>Sends an order to the partitions that <paramref name="selects"/> chooses by ring and group, and adds up their results.</summary>
    public async Task<OutboxChange> OrderAsync(SystemCommandKind kind, Action<WireWriter> order, Func<string, int, bool> selects)
    {
        (long entries, int partitions) = (0, 0);
        byte[] arguments = [(byte)kind, .. Payloads.Encode(order).Span];
        PartitionProblem[] problems = await VisitAsync(selects, async (at, machine) =>
        {
            CallResult answer = await SendAsync(arguments, at, machine).ConfigureAwait(false);
            Interlocked.Add(ref entries, Payloads.Decode(answer.Value, static (ref reader) => reader.Int32()));
            Interlocked.Increment(ref partitions);
        }).ConfigureAwait(false);
        return new OutboxChange(entries, partitions, PartitionProblem.TextsOf(problems));
    }

    /// <summary>Passes on the page of each partition, one at a time.</summary>
    public Task<PartitionProblem[]> ReadAllAsync(int maxEntries, Action<OutboxPage> take) => VisitAsync((_, _) => true, async (at, _) =>
    {
        OutboxPage page = await ReadAsync(at, (OutboxLists)filter.Parts, maxEntries).ConfigureAwait(false);
        lock (_gate)
        {
            take(page);
        }
    });

    /// <summary>Calls <paramref name="visit"/> with each partition and its machine, and returns the problems.</summary>
    private async Task<PartitionProblem[]> VisitAsync(Func<string, int, bool> selects, Func<RingPartition, string, Task> visit)
    {
        Dictionary<string, RingRoute> rings = (await ReadRingsAsync().ConfigureAwait(false)).ToDictionary(ring => ring.Name);
        RingPartition[] partitions =
            Array.FindAll(RingPartition.AllOf(rings.Values), at => selects(at.Ring, rings[at.Ring].Partitions[at.Partition].Group));
        string?[] problems = await _tools.ForEachAsync(partitions, TryAsync).ConfigureAwait(false);
        return [.. partitions.Zip(problems, (at, problem) => problem is null ? null : new PartitionProblem(at, problem)).OfType<PartitionProblem>()];

        async Task<string?> TryAsync(RingPartition at)
        {
            try
            {
                await visit(at, rings[at.Ring].Machine).ConfigureAwait(false);
                return _tools.Shell.Ring(at.Ring)?.WasSplitFrom(rings[at.Ring]) == true
                    ? "Its ring was split meanwhile, so some of the new partitions were left out. Run it again."
                    : null;
            }
            catch (Exception error) when (error is InvalidFrameException or (DikeException and not DikeAccessDeniedException))
            {
                return error.Message;
            }
        }
    }

    private async Task<ImmutableArray<RingRoute>> ReadRingsAsync()
    {
        RoutingTable table = await admin.GetCompleteRoutesAsync(ring: null, cancellationToken).ConfigureAwait(false);
        string names = string.Join(", ", table.Rings.Select(ring => ring.Name).DefaultIfEmpty("none"));
        return filter.Ring is null ? table.Rings
            : table.Rings.FirstOrDefault(ring => ring.Name == filter.Ring) is { } named ? [named]
            : throw new DikeConfigurationException($"There is no ring '{filter.Ring}'. Nothing was changed. Rings: {names}.", CommandId.None);
    }

    public async Task<OutboxPage> ReadAsync(RingPartition at, OutboxLists lists, int most)
    {
        var request = new ToolRequest("The outbox request", (number, group, _) => new ListOutbox(number, group, lists, filter.PeerRing ?? "", most))
        {
            Ring = at.Ring,
            Partition = at.Partition,
            Timeout = _tools.Timeout,
        };
        return Payloads.Decode((await _tools.CallAsync(request, cancellationToken).ConfigureAwait(false)).Value, OutboxPage.Read);
    }

    private async Task<CallResult> SendAsync(byte[] arguments, RingPartition at, string machine)
    {
        var request = new KeyedRequest(at.Ring, machine, OutboxOrder.Command, Consistency.Linearizable, "outbox", arguments, null)
        {
            Aim = new Aim(null, at.Partition, null),
            Timeout = _tools.Timeout,
        };
        return await _tools.CallAsync(request, cancellationToken).ConfigureAwait(false);
    }
}
