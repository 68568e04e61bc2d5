using System.Collections.Concurrent;
using System.Diagnostics;
using Dike.Node.Diagnostics;
using Dike.Node.Tests.Running;

namespace Dike.Node.Tests.Diagnostics;

[Collection(nameof(TelemetryTests))]
public sealed class MessagingSpanTests : IDisposable
{
    private static readonly string[] Tags = ["system", "operation.name", "operation.type", "destination.name", "destination.partition.id"];

    private readonly ConcurrentQueue<Activity> _spans = [];
    private readonly ActivityListener _listener;

    public MessagingSpanTests()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Dike",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _spans.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    private IEnumerable<Activity> Batches => Named("effect Chime.consumer:ear");

    [Fact]
    public async Task Batch_LinksToTheCommandsAndTransactionsThatPublishedItsEvents()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            options.StateMachines.Add<Chime>();
            options.StateMachines.AddConsumer<Chime, Ear>("ear");
        });
        await cluster.Client.Admin.CreateRingAsync("Chime", 1, 1);

        await Task.WhenAll(cluster.Client.Chime("a").StrikeAsync(2), cluster.Client.Chime("b").StrikeAsync(1));
        await cluster.Client.TransactAsync(tx => (tx.Chime("a").Strike(1), tx.Chime("b").Strike(1)));

        await Eventually.TrueAsync(() => Batches.Sum(span => (int)span.GetTagItem("messaging.batch.message_count")!) >= 5, "all events");
        HashSet<ActivitySpanId> linked = [.. Batches.SelectMany(span => span.Links).Select(link => link.Context.SpanId)];
        Assert.Equal(3, linked.Count);
        Assert.Subset(Named("commit Chime/Strike").Concat(Named("commit Chime/Transact")).Select(span => span.SpanId).ToHashSet(), linked);
        Assert.All(Batches, span =>
        {
            Assert.Equal("Consumer dike process process Chime 0", Describe(span));
            Assert.Equal(("ear", "Chime.consumer:ear"), (span.GetTagItem("messaging.consumer.group.name"), span.GetTagItem("dike.effect")));
            Assert.Distinct(span.Links);
        });
    }

    [Fact]
    public void Batch_OfManyReceivedMessages_HasBoundedLinks()
    {
        GroupTelemetry group = new NodeTelemetry("n", TimeProvider.System).Open(4, "Chime", 3);
        group.Publish(leads: true, hasQuorum: true, lag: 0);
        long[] sequences = [.. Enumerable.Sequence(1L, 200, 1)];
        foreach (long sequence in sequences)
        {
            group.Received(new CommandId(1, 1, (ulong)sequence), "Strike", default);
            group.Published(sequence, new CommandId(1, 1, (ulong)sequence));
        }

        using Activity batch = group.StartBatch("Chime.consumer:ear", "ear", sequences.Length, sequences)!;

        Assert.Equal(Named("receive Chime/Strike").Take(128).Select(span => span.SpanId), batch.Links.Select(link => link.Context.SpanId));
        Assert.Equal("Consumer dike receive receive Chime 3", Describe(Named("receive Chime/Strike").First()));
    }

    public void Dispose() => _listener.Dispose();

    private static string Describe(Activity span) => $"{span.Kind} {string.Join(' ', Tags.Select(tag => span.GetTagItem($"messaging.{tag}")))}";

    private IEnumerable<Activity> Named(string name) => _spans.Where(span => span.DisplayName == name);

    private sealed class Ear : IDikeConsumer
    {
        public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

internal sealed record Chimed(int Number);

[StateMachine, Publishes<Chimed>]
internal sealed partial class Chime
{
    private int _count;

    [Command]
    public int Strike(int times, CommandContext context)
    {
        for (int time = 0; time < times; time++)
        {
            context.Publish(new Chimed(++_count));
        }

        return _count;
    }
}
