using System.Diagnostics;
using Dike.Client;
using Dike.Node.Diagnostics;
using Dike.Node.Tests.Running;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Dike.Node.Tests.Diagnostics;

/// <summary>Listeners see the whole process, so these tests run alone.</summary>
[CollectionDefinition(nameof(TelemetryTests), DisableParallelization = true)]
[Collection(nameof(TelemetryTests))]
public sealed class TelemetryTests
{
    private static readonly ActivitySource App = new("App");

    [Fact]
    public async Task Trace_RunsFromTheCallerThroughCommitToTheReplyDelegate()
    {
        List<Activity> spans = [];
        using TracerProvider tracer = Sdk.CreateTracerProviderBuilder().AddSource("Dike", "App").AddInMemoryExporter(spans).Build();
        await using TestCluster cluster = await StartAsync(1);
        IDikeClient dike = cluster.Client;
        string other = Enumerable.Range(0, 99).Select(at => $"k{at}").First(key => KeyRing.PartitionOf(key, 2) == 1);
        string first = Enumerable.Range(0, 99).Select(at => $"k{at}").First(key => KeyRing.PartitionOf(key, 2) == 0);

        using (Activity request = App.StartActivity("request")!)
        {
            request.TraceStateString = "vendor=1";
            Task<string> call = dike.Tally("secret").AddAndAskAsync(1);
            Assert.Same(request, Activity.Current);
            Assert.Equal($"{request.TraceId} vendor=1", await call);
            await Assert.ThrowsAsync<CommandRejectedException>(() => dike.Tally("secret").RejectAsync());
            await dike.TransactAsync(tx => (tx.Tally(first).Add(1), tx.Tally(other).AddAndTell(1)));
            await dike.Tally(other).ReadAsync();
        }

        using (Activity unsampled = new Activity("unsampled").Start())
        {
            await dike.Tally("secret").AddAndAskAsync(1);
        }

        await Eventually.TrueAsync(() => spans.ToArray().Count(span => span?.DisplayName == "reply Tally") == 2, "both delegates");
        await cluster.StopNodeAsync(0);
        Assert.Equal(
            [
                "request > Tally/AddAndAsk > commit Tally/AddAndAsk > reply Tally > oracle",
                "request > Tally/Read",
                "request > Tally/Reject > commit Tally/Reject",
                "request > Tally/Transact > commit Tally/Transact > commit Tally/Prepare > reply Tally > oracle",
            ],
            spans.Where(span => spans.TrueForAll(child => child.ParentSpanId != span.SpanId)).Select(PathOf).Order(StringComparer.Ordinal));
        Activity failed = Assert.Single(spans, span => span.Status == ActivityStatusCode.Error);
        Assert.Equal((ActivityKind.Client, "Dike.CommandRejectedException"), (failed.Kind, failed.GetTagItem("error.type")));
        Assert.Single(spans.DistinctBy(span => span.TraceId));
        Assert.DoesNotContain("secret", string.Concat(spans.SelectMany(span => span.TagObjects)), StringComparison.Ordinal);

        string PathOf(Activity span) =>
            spans.Find(parent => parent.SpanId == span.ParentSpanId) is { } parent ? $"{PathOf(parent)} > {span.DisplayName}" : span.DisplayName;
    }

    [Fact]
    public async Task Spans_NameTheNode_AndTheExceptionOfTheHandler()
    {
        List<Activity> spans = [];
        using TracerProvider tracer = Sdk.CreateTracerProviderBuilder().AddSource("Dike").AddInMemoryExporter(spans).Build();
        await using TestCluster cluster = await StartAsync(1);

        await cluster.Client.Tally("k").ReadAsync();
        await Assert.ThrowsAsync<CommandFailedException>(() => cluster.Client.Tally("k").AddSlowlyAsync(1, TimeSpan.FromSeconds(-1)));

        await Eventually.TrueAsync(() => spans.Count == 4, "the span of the stack trace's line");
        Assert.Equal(1, spans.RemoveAll(span => span.DisplayName == "log Tally.AddSlowly"));
        Assert.Equal(["Tally/Read", "commit Tally/AddSlowly", "Tally/AddSlowly"], spans.Select(span => span.DisplayName));
        Assert.All(spans, span => Assert.Equal(("dike", "node-0"), (span.GetTagItem("rpc.system"), span.GetTagItem("dike.node"))));
        Assert.All(spans, span => Assert.Equal("dike", span.GetTagItem("rpc.system.name")));
        Assert.Equal(cluster.Addresses[0], $"{spans[0].GetTagItem("server.address")}:{spans[0].GetTagItem("server.port")}");
        Assert.Equal((ActivityStatusCode.Error, "System.ArgumentOutOfRangeException"), (spans[1].Status, spans[1].GetTagItem("error.type")));
    }

    [SlowFact]
    public async Task Metrics_CountEachCall_AndFollowTheLossOfNodes()
    {
        List<Metric> metrics = [];
        using MeterProvider meters = Sdk.CreateMeterProviderBuilder().AddMeter("Dike").AddInMemoryExporter(metrics).Build();
        await using TestCluster cluster = await StartAsync(3);
        ITally tally = cluster.Client.Tally("k");
        await Eventually.TrueAsync(
            () => Gauge("dike.groups.led") == 3 && Gauge("dike.groups.leaderless") + Gauge("dike.replica.lag") == 0, "leaders");

        await Task.WhenAll(tally.AddAsync(1), tally.AddAsync(2), Assert.ThrowsAsync<CommandRejectedException>(() => tally.RejectAsync()));

        Assert.Equal(3, Count("dike.client.call.duration", "dike.ring", "Tally"));
        Assert.Equal(1, Count("dike.client.call.duration", "error.type", "Dike.CommandRejectedException"));
        Assert.InRange(Count("dike.commit.duration", "dike.ring", "Tally"), 1, 3);
        Assert.NotEqual(0, Count("dike.apply.duration", "dike.node", "node-1"));
        Assert.NotEqual(0, Count("dike.journal.fsync.duration", "dike.node", "node-1"));
        Assert.NotEqual(0, Gauge("dike.disk.free"));
        Assert.InRange(Gauge("dike.memory.used"), 1, Gauge("dike.memory.limit"));
        Assert.Equal(0, Gauge("dike.idempotency.usage"));
        Assert.NotEmpty(Points("dike.calls"));
        Assert.All(metrics.Where(metric => metric.MetricType == MetricType.Histogram), metric => Assert.Equal("s", metric.Unit));
        List<HistogramBucket> buckets = [.. Points("dike.commit.duration")[0].GetHistogramBuckets()];
        Assert.Equal([10, 30, 60, double.PositiveInfinity], buckets[^4..].Select(bucket => bucket.ExplicitBound));

        await cluster.StopNodeAsync(2);
        await Eventually.GetAsync(() => tally.AddAsync(1), _ => Gauge("dike.replica.lag", "node-0", "node-1") >= 10, "a lagging follower");
        await cluster.StopNodeAsync(1);
        await Eventually.TrueAsync(() => Gauge("dike.groups.leaderless", "node-0") == 3, "no quorum");

        long Gauge(string name, params string[] nodes) =>
            Points(name).Where(point => nodes.Length == 0 || nodes.Any(node => Has(point, "dike.node", node)))
                .Sum(one => one.GetGaugeLastValueLong());

        long Count(string name, string tag, string value) => Points(name).Where(point => Has(point, tag, value)).Sum(one => one.GetHistogramCount());

        List<MetricPoint> Points(string name) => Collect(meters, metrics, name);
    }

    [Fact]
    public async Task Counters_OfTwoClustersInOneProcess_AreSeparate()
    {
        List<Metric> metrics = [];
        using MeterProvider meters = Sdk.CreateMeterProviderBuilder().AddMeter("Dike").AddInMemoryExporter(metrics).Build();
        await using TestCluster busy = await StartAsync(1);
        await using TestCluster idle = await TestCluster.StartAsync(1, (_, options) => options.Node.Name = "idle");

        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => busy.Client.Tally("k").AddAsync(1)));

        await Eventually.TrueAsync(() => (Sum("dike.groups", "node-0"), Sum("dike.groups", "idle")) == (3, 1), "the groups of each");
        Assert.InRange(Sum("dike.calls", "node-0"), 50, long.MaxValue);
        Assert.InRange(Sum("dike.calls", "idle"), 0, 49);
        Assert.All(["appends", "records", "syncs"], name => Assert.NotEqual(0, Sum($"dike.journal.{name}", "node-0")));
        Assert.Null(NodeMetrics.Calls.Meter.Scope);

        long Sum(string name, string node) => Collect(meters, metrics, name).Where(one => Has(one, "dike.node", node)).Sum(one => one.GetSumLong());
    }

    [SlowFact]
    public async Task MovesGauge_RisesWhileARingGrows()
    {
        List<Metric> metrics = [];
        using MeterProvider meters = Sdk.CreateMeterProviderBuilder().AddMeter("Dike").AddInMemoryExporter(metrics).Build();
        await using TestCluster cluster = await TestCluster.StartAsync(3, (_, options) => options.Cluster.MaxMoves = 1);
        await cluster.Client.Admin.CreateRingAsync("Tally", 64, 1);
        Assert.Equal(0, Moves());

        await cluster.Client.Admin.Cluster.SetReplicasAsync("Tally", 3);

        await Eventually.TrueAsync(() => Moves() > 0, "a move");

        long Moves() => Collect(meters, metrics, "dike.moves.active").Max(point => point.GetGaugeLastValueLong());
    }

    [SlowFact]
    public async Task HealthChecks_OnlyQuorumDependsOnOtherNodes()
    {
        await using TestCluster cluster = await StartAsync(3);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.StopNodeAsync));
        DikeNodeOptions own = cluster.OptionsOf(0);
        using IHost host = Host.CreateEmptyApplicationBuilder(null)
            .AddDike(dike => dike.AddStateMachine<Tally>().Configure(options => (options.Node, options.Cluster) = (own.Node, own.Cluster)))
            .Build();

        await ExpectAsync(HealthStatus.Unhealthy, HealthStatus.Unhealthy);
        await host.StartAsync();
        await ExpectAsync(HealthStatus.Healthy, HealthStatus.Degraded);
        await cluster.StartNodeAsync(1);
        await ExpectAsync(HealthStatus.Healthy, HealthStatus.Healthy);
        await cluster.StopNodeAsync(1);
        await ExpectAsync(HealthStatus.Healthy, HealthStatus.Degraded);
        await host.StopAsync();

        Task ExpectAsync(HealthStatus started, HealthStatus quorum) => Eventually.GetAsync(
            () => host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(),
            report => (report.Entries["dike_started"].Status, report.Entries["dike_quorum"].Status) == (started, quorum),
            $"started {started} and quorum {quorum}");
    }

    [Fact]
    public void WithoutAListener_NothingIsAllocated()
    {
        var node = new NodeTelemetry("n", TimeProvider.System);
        GroupTelemetry group = node.Open(1, "Tally", 0);
        Run(1);
        long before = GC.GetAllocatedBytesForCurrentThread();

        Run(1_000);

        Assert.Equal((before, false), (GC.GetAllocatedBytesForCurrentThread(), ObservedCaller.IsWanted));

        void Run(ulong commands)
        {
            for (ulong sequence = 1; sequence <= commands; sequence++)
            {
                group.Gathered(new CommandId(1, 1, sequence));
                group.EndApply(group.BeginApply());
                node.StartReply(1, new CommandId(1, 1, sequence), "Tally")?.Dispose();
            }
        }
    }

    private static async Task<TestCluster> StartAsync(int nodes)
    {
        TestCluster cluster = await TestCluster.StartAsync(nodes, (_, options) => options.Services = new Oracle());
        await cluster.Client.Admin.CreateRingAsync("Tally", 2, nodes);
        return cluster;
    }

    private static List<MetricPoint> Collect(MeterProvider meters, List<Metric> exported, string name)
    {
        exported.Clear();
        meters.ForceFlush();
        return [.. exported.Single(metric => metric.Name == name).GetMetricPoints()];
    }

    private static bool Has(MetricPoint point, string tag, string value)
    {
        List<KeyValuePair<string, object?>> tags = [.. point.Tags];
        return tags.Contains(new(tag, value));
    }

    private sealed class Oracle : IOracle, IServiceProvider
    {
        public object? GetService(Type serviceType) => serviceType == typeof(IOracle) ? this : null;

        public Task<string> AnswerAsync(long sum)
        {
            using Activity? span = App.StartActivity("oracle");
            return Task.FromResult($"{span?.TraceId} {span?.TraceStateString}");
        }
    }
}
