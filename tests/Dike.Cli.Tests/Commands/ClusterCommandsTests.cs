using System.Text.Json;
using System.Text.RegularExpressions;
using Dike.Cli.Commands;
using Dike.Node;
using Dike.Testing.Simulation;
using Dike.Testing.Tests.Cli;

namespace Dike.Cli.Tests.Commands;

public sealed class ClusterCommandsTests : IAsyncDisposable
{
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);

    private readonly string _directory = Directory.CreateTempSubdirectory("dike-cli-").FullName;
    private readonly List<DikeNode> _nodes = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SlowFact]
    public async Task Verbs_OneNodeGrowsAndIsRemoved_EachWaitsForItsResult()
    {
        await StartAsync("a");
        await RunAsync("rings create simulated r --partitions 4 --replicas 1");
        await RunAsync("rings set-replicas r 3", "Start more nodes", ExitCode.Failed);
        await StartAsync("b");
        await StartAsync("c");
        await RunAsync("rings set-replicas r 3");
        Assert.All((await StatusAsync()).Partitions, one => Assert.Equal(3, one.Members.Length));
        await StartAsync("d");
        await RunAsync("rebalance wait", "balanced");
        Assert.Equal("3 3 3 3", await ColumnAsync("nodes list", "replicas"));
        await RunAsync("nodes list", "voter");
        await AwaitStatusAsync("All nodes answer");

        PartitionPlacement first = (await StatusAsync()).Partitions[0];
        string other = (await StatusAsync()).Nodes.Select(node => node.Name).Except(first.Members).Single();
        await RunAsync($"move r 0 {first.Members[1]} {other}");
        Assert.DoesNotContain(first.Members[1], (await StatusAsync()).Partitions[0].Members);
        await RunAsync($"transfer r 0 {other}");
        Assert.Equal(other, (await StatusAsync()).Partitions[0].Leader);
        await RunAsync($"reseed r 0 {first.Members[2]} --yes", "again");
        await RunAsync($"reseed dike.directory 0 {(await StatusAsync()).Directory.Members[1]} --yes", "again");
        await RunAsync("rebalance wait");
        await RunAsync("check r", "4 of 4 partitions");
        await RunAsync("snapshot", "12 of 12 replicas");

        await RunAsync("nodes drain d");
        Assert.Equal("Active Active Active Drained", await ColumnAsync("nodes list", "state"));
        await RunAsync("nodes activate d");
        Assert.Equal("3 3 3 3", await ColumnAsync("nodes list", "replicas"));
        await RunAsync("rings delete r --yes");
        Assert.Empty((await StatusAsync()).Partitions);

        // The only address that the command gets is that of the node that it removes.
        await RunAsync("nodes remove a --yes --json", "\"isDone\": true");
        Assert.Equal(["b", "c", "d"], (await StatusAsync()).Nodes.Select(node => node.Name));
    }

    [SlowFact]
    public async Task Drain_InterruptedOrSuperseded_SaysWhatBecomesOfTheOrder()
    {
        await StartTwoAsync();
        await RunAsync("rebalance pause");
        using var interrupt = new CancellationTokenSource();
        await RunAsync("nodes drain b", "Interrupted. The order is committed and continues", ExitCode.Failed, interrupt.Cancel, interrupt);
        Assert.Equal("Active Draining", await ColumnAsync("nodes list", "state"));
        await RunAsync("rebalance status", "Moves left: 1; rebalancing is paused");
        await AwaitStatusAsync("Moves left: 1");

        Task? activation = null;
        await RunAsync("nodes drain b", "superseded", ExitCode.Failed, () => activation ??= RunAsync("nodes activate b"));
        await activation!;

        await RunAsync("nodes drain b --no-wait --json", "\"isDone\": false");
        await RunAsync("rebalance resume");
        await RunAsync("rebalance wait");
        await RunAsync("rebalance status --json", "\"state\": \"Drained\"");
    }

    [Fact]
    public async Task Verbs_NodeIsDown_ReportWhatTheyMissed()
    {
        Tier.FullOnly();
        await StartTwoAsync();
        await RunAsync("nodes remove b --force --yes", "is running", ExitCode.Failed);
        await _nodes[1].AbortAsync();

        await Task.WhenAll(
            RunAsync("check --timeout 3", "b did not answer", ExitCode.Failed),
            RunAsync("check --timeout 3 --json", "\"agrees\": false", ExitCode.Failed),
            RunAsync("snapshot --timeout 3 --json", "\"saved\": 1", ExitCode.Failed));
        await RunAsync("nodes remove b --yes", "without a quorum", ExitCode.Failed);
        await RunAsync("nodes remove b --force --yes");
        await RunAsync("status", "has no replica on node 'b'", ExitCode.Failed);
        await RunAsync("rings delete r --force --yes");
        await AwaitStatusAsync("");
    }

    [SlowFact]
    public async Task RecoverPartition_SaysWhatMayBeLost_AndActsOnlyWhenConfirmed()
    {
        foreach (string name in (string[])["a", "b", "c", "d", "e"])
        {
            await StartAsync(name);
        }

        await RunAsync("rings create simulated r --partitions 1");
        await RunAsync("rebalance wait");
        await RunAsync("recover-partition r 0 --yes", "needs no recovery", ExitCode.Failed);
        await RunAsync("recover-partition dike.directory 0", "dike recover'", ExitCode.Failed);
        string[] lost = [.. (await StatusAsync()).Partitions[0].Members.Except(["a"]).Take(2)];
        await Task.WhenAll(_nodes.Where(node => lost.Contains(node.Name)).Select(node => node.AbortAsync()));
        await _nodes[0].Client.Admin.Cluster.WaitAsync(status => status.Nodes.Count(node => node.IsUp) == 3, null, Token).WaitAsync(Bound, Token);

        await RunAsync("recover-partition r 0", "even acknowledged ones");
        await RunAsync("recover-partition r 0 --json", "\"mayLoseCommands\": true");
        await RunAsync("recover-partition r 0 --yes", "serves again");
    }

    [SlowFact]
    public async Task Split_ShowsThePauseFirst_AndWaitsForTheNewPartitions()
    {
        await StartAsync("a");
        await RunAsync("rings create simulated r --partitions 2 --replicas 1");
        await RunAsync("rebalance wait");

        await RunAsync("rings split r 4 --estimate", "from 2 into 4 partitions makes its calls wait for about");
        await RunAsync("rings split r 4 --estimate --json", "\"expectedPauseSeconds\"");
        await RunAsync("rings split r 3 --estimate", "a multiple of that, such as 4", ExitCode.Failed);
        await RunAsync("rings split r 1", "cannot be merged", ExitCode.Failed);
        await RunAsync("rings split nothing 4", "no ring 'nothing'", ExitCode.Failed);
        await RunAsync("rings split r --cancel", "is not being split", ExitCode.Failed);
        Assert.Equal("2", await ColumnAsync("rings list", "partitions"));

        Assert.StartsWith("Ring 'r' has 4 partitions.", await RunAsync("rings split r 4", "wait for about"), StringComparison.Ordinal);
        Assert.Equal("4", await ColumnAsync("rings list", "partitions"));
        await RunAsync("rings split r 4", "is 4 already");
        await RunAsync("rebalance wait");
        await RunAsync("rings split r 8 --json", "\"isDone\": true");
        await RunAsync("rebalance status --json", "\"phase\": \"Done\"");
        await AwaitStatusAsync("\"split\": null", "--json");
    }

    [SlowFact]
    public async Task Separate_GivesARingItsOwnLog_Once()
    {
        await StartAsync("a", node => node.StateMachines.AddRing<SimulatedMachine>());
        await RunAsync("rebalance wait");

        await RunAsync("rings separate nothing", "no ring 'nothing'", ExitCode.Failed);
        await RunAsync("rings separate simulated", "Ring 'simulated' has a log of its own.");
        await RunAsync("rings separate simulated", "shares no log");
        Assert.Null(Assert.Single((await _nodes[0].Client.Admin.Cluster.GetStatusAsync(Token)).Partitions).SharedLog);
    }

    [Fact]
    public async Task Split_PauseOutlastsTheDefaultTimeout_NeedsYes()
    {
        await StartAsync("a");
        await RunAsync("rings create simulated r --partitions 32 --replicas 1");
        await RunAsync("rebalance wait");

        await RunAsync("rings split r 2048", "would fail meanwhile. Nothing was changed: add --yes", ExitCode.Failed);

        Assert.Null((await _nodes[0].Client.Admin.Cluster.GetStatusAsync(Token)).Split);
    }

    [SlowFact]
    public async Task Split_InterruptedOrCancelled_SaysWhatBecomesOfIt()
    {
        await StartAsync("a", configure: options =>
        {
            // A split waits this long for a running consumer.
            options.MaxStopDelay = Bound;
            options.StateMachines.Add<Kiosk>(machine => machine.Partitions = 1)
                .AddConsumer<Kiosk, EndlessConsumer>("endless", consumer => consumer.Timeout = Bound);
        });
        await _nodes[0].Client.Kiosk("k").StockAsync(1, Token);
        await EndlessConsumer.Started.Task.WaitAsync(Bound, Token);
        await RunAsync("rebalance wait");

        // The first line is the estimate, and the second is the progress of the committed split.
        using var interrupt = new CancellationTokenSource();
        await RunAsync(
            "rings split Kiosk 4",
            "Interrupted. The split continues in the cluster. 'dike status' shows it, and 'dike rings split Kiosk --cancel' cancels it.",
            ExitCode.Failed,
            AtSecondLine(interrupt.Cancel),
            interrupt);
        await AwaitStatusAsync("Ring 'Kiosk' is being split from 1 into 4 partitions. Preparing: calls are served");
        await AwaitStatusAsync("\"phase\": \"Preparing\"", "--json");
        await RunAsync("rings split Kiosk 8", "one split at a time", ExitCode.Failed);
        await RunAsync("rings split Kiosk 4 --no-wait --json", "\"isDone\": false");

        Task? cancel = null;
        Action startCancel = AtSecondLine(() => cancel = RunAsync("rings split Kiosk --cancel", "is cancelled"));
        await RunAsync("rings split Kiosk 4", "keeps its partitions. An operator has cancelled", ExitCode.Failed, startCancel);
        await cancel!;
        Assert.Equal("1", await ColumnAsync("rings list", "partitions"));
        Assert.DoesNotContain("split", await AwaitStatusAsync(""), StringComparison.Ordinal);
        await _nodes[0].AbortAsync();

        static Action AtSecondLine(Action action)
        {
            int lines = 0;
            return () =>
            {
                if (++lines == 2)
                {
                    action();
                }
            };
        }
    }

    [Fact]
    public async Task Lists_OfOneNode_Work()
    {
        await StartAsync("a");
        await RunAsync("rings create simulated --partitions 2 --replicas 1");

        Assert.Equal("2", await ColumnAsync("rings list", "partitions"));
        await RunAsync("routes", "2 partitions");
        await RunAsync("routes --json", "\"leader\": \"a\"");
        await RunAsync("check nothing", "no ring 'nothing'. See", ExitCode.Failed);
    }

    [Fact]
    public async Task Verbs_WrongUsage_SayWhatIsExpected()
    {
        await StartAsync("a");
        (string Line, string Message)[] cases =
        [
            ("nodes remove a", "Add --yes"), ("rings delete r --yes false", "Add --yes"), ("reseed r 0 a", "Add --yes"),
            ("rings set-replicas r 2", "1, 3 or 5"), ("move r -1 a b", "from 0"), ("transfer r x a", "from 0"), ("nodes drain a\tb", "a name"),
            ("rings create m", "--partitions"), ("rings create m --partitions 0", "from 1"), ("reseed dike.directory 1 a --yes", "partition 0"),
            ("rings split r", "Give the new number"), ("rings split r 0", "from 1 to 4096"), ("rings split r x", "from 1 to 4096"),
            ("rings split r 4 --estimate --cancel", "either"),
        ];

        await Task.WhenAll(cases.Select(one => RunAsync(one.Line, one.Message, ExitCode.WrongUsage)));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        Directory.Delete(_directory, recursive: true);
    }

    private Task<ClusterStatus> StatusAsync() => _nodes[1].Client.Admin.Cluster.GetStatusAsync(Token);

    private async Task StartTwoAsync()
    {
        await StartAsync("a");
        await RunAsync("rings create simulated r --partitions 2 --replicas 1");
        await StartAsync("b");
        await RunAsync("rebalance wait");
    }

    private async Task StartAsync(string name, Action<DikeNodeOptions>? configure = null)
    {
        var options = new DikeNodeOptions
        {
            Node = { Name = name, Listen = "127.0.0.1:0", DataDirectory = Path.Combine(_directory, name) },
            Client = { Timeout = Bound },
            OpenStore = SmallJournal.Open,
            GrowsWithoutSeeds = true,
        };
        _nodes.ForEach(node => options.Cluster.Seeds.Add(node.Address));
        options.StateMachines.Add<SimulatedMachine>();
        configure?.Invoke(options);
        _nodes.Add(await DikeNode.StartAsync(options, Token));
        await _nodes[^1].Ready.WaitAsync(Bound, Token);
    }

    private async Task<string> ColumnAsync(string line, string property)
    {
        using var document = JsonDocument.Parse(await RunAsync($"{line} --json"));
        return string.Join(' ', document.RootElement.EnumerateArray().Select(row => row.GetProperty(property)));
    }

    /// <summary>After a pause of its process, a node rightly reports for a moment that it is cut off.</summary>
    private Task<string> AwaitStatusAsync(string expected, params string[] options) =>
        OutboxCommandTests.UntilAsync(ExitCode.Done, Regex.Escape(expected), ["status", .. options, "--node", _nodes[0].Address]);

    /// <summary>Asserts the exit code and a part of what is written, and returns standard output.</summary>
    private async Task<string> RunAsync(
        string line, string expected = "", int code = ExitCode.Done, Action? onProgress = null, CancellationTokenSource? interrupt = null)
    {
        await using var output = new StringWriter();
        await using var error = new WatchedWriter(onProgress);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(interrupt?.Token ?? Token);
        deadline.CancelAfter(Bound);
        var terminal = new Terminal(output, error, isOutputSeen: false, isErrorSeen: false);
        var program = new CommandLine(terminal, [new StatusCommand(terminal), .. new ClusterCommands(terminal).Verbs]);

        int actual = await program.RunAsync([.. line.Split(' '), "--node", _nodes[0].Address], deadline.Token);

        string text = $"{error}{output}";
        TestContext.Current.TestOutputHelper?.WriteLine($"$ dike {line}\n{text}");
        Assert.True(actual == code && text.Contains(expected, StringComparison.Ordinal), $"'{line}' exited with {actual}: {text}");
        return output.ToString();
    }

    internal sealed class EndlessConsumer : IDikeConsumer
    {
        public static TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
        {
            Started.TrySetResult();
            return new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }
    }

    private sealed class WatchedWriter(Action? onLine) : StringWriter
    {
        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            onLine?.Invoke();
        }
    }
}
