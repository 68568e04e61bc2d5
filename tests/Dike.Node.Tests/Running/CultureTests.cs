using System.Globalization;
using Dike.Testing;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Node.Tests.Running;

#pragma warning disable CA1304, CA1305, CA1311 // The machines of these tests leave the culture out on purpose.

public sealed class CultureTests
{
    private static readonly CultureInfo German = CultureInfo.GetCultureInfo("de-DE");

    [SlowFact]
    public async Task Replicas_OfDifferentCultures_RunAllCodeInTheInvariantOne()
    {
        string[] cultures = ["de-DE", "tr-TR", "sv-SE"];
        await using TestCluster cluster = TestCluster.Make(3, static (_, options) => options.StateMachines.Add<PriceTag>());
        await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAsync));
        await cluster.ReadyAsync();
        await Eventually.GetAsync(
            () => cluster.Client.Admin.GetStatusAsync(),
            nodes => nodes.All(node => node.FeatureLevel?.Active == FeatureLevels.Newest),
            "the newest level");
        await cluster.Client.Admin.CreateRingAsync(nameof(PriceTag), 1, 3);

        await cluster.Client.PriceTag("k").WriteAsync(-1.5m);
        Assert.Equal(3m, await cluster.Client.PriceTag("k").AddAsync("1.5"));
        await cluster.StopNodeAsync(1);
        await StartAsync(1);
        await cluster.ReadyAsync();
        await cluster.Client.PriceTag("k").NoteRestoredAsync();

        Assert.Equal("0.5 -1.5 I 0.25 | 2.5", await cluster.Client.PriceTag("k").ReadAsync());
        await cluster.RequireEqualReplicasAsync("in three cultures", nameof(PriceTag));

        async Task StartAsync(int index)
        {
            CultureInfo.CurrentCulture = CultureInfo.GetCultureInfo(cultures[index]);
            await cluster.StartNodeAsync(index);
        }
    }

    [SlowFact]
    public async Task CodeThatRunsOnOneNode_KeepsTheCultureOfItsHost()
    {
        CultureInfo.CurrentCulture = German;
        await using DikeTestCluster cluster = await StartAsync(static () => null);

        Assert.Equal("1.5 1,5", await cluster.Client.PriceTag("k").AnswerAsync(1.5m));
        await cluster.Client.PriceOffer("k").StartRunAsync(1.5m);
        await cluster.Client.PriceOffer("k").SignalAsync(new PriceAccepted());

        Assert.Equal("1.5 1.5 1,5", await cluster.Client.PriceOffer("k").WaitForRunAsync());
        Assert.Same(German, CultureInfo.CurrentCulture);
    }

    [Fact]
    public async Task WorkFromBeforeTheLevel_KeepsItsResults_InAReplayARollbackAndAWorkflow()
    {
        CultureInfo.CurrentCulture = German;
        int? level = FeatureLevels.InvariantCulture - 1;
        await using DikeTestCluster cluster = await StartAsync(() => level);
        IPriceList list = cluster.Client.PriceList("k");
        await list.WriteAsync(1.5m);
        await list.WriteAsync(2.5m);
        await cluster.Client.PriceOffer("old").StartRunAsync(1.5m);
        await cluster.RunUntilIdleAsync();

        level = null;
        await cluster.Nodes[0].KillAsync();
        await cluster.Nodes[0].RestartAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(10));
        await list.WriteAsync(3.5m);
        await Assert.ThrowsAsync<CommandRejectedException>(() => list.WriteAsync(-1));
        await cluster.Client.PriceOffer("old").SignalAsync(new PriceAccepted());

        Assert.Equal("1,5 2,5 3.5", await list.ReadAsync());
        Assert.Equal("1,5 1,5 1,5", await cluster.Client.PriceOffer("old").WaitForRunAsync());
    }

    private static Task<DikeTestCluster> StartAsync(Func<int?> level) => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Nodes = 1 }
            .AddStateMachine<PriceTag>(ring => ring.Partitions = 1)
            .AddStateMachine<PriceList>(ring => ring.Partitions = 1)
            .AddStateMachine<PriceOffer>(ring => ring.Partitions = 1)
            .Configure(node =>
            {
                node.LogAt(level());
                node.Rehearse = false;
            }));
}

[StateMachine]
internal sealed partial class PriceTag
{
    private string _text = $"{0.5m}";

    [Transient]
    private string _restored = $"{0.25m}";

    [Command]
    public void Write(decimal price) => _text += $" {price} " + "i".ToUpper();

    [Command]
    public decimal Add(string price) => decimal.Parse(price) * 2;

    [Command]
    public void NoteRestored() => _text += " " + _restored;

    [Command]
    public Reply<string> Answer(decimal price)
    {
        string inCommand = $"{price}";
        return Reply.From(_ => $"{inCommand} {price}");
    }

    [Query]
    public string Read() => $"{_text} | {2.5m}";

    partial void OnRestored() => _restored = 0.25m.ToString();
}

/// <summary>Its rollback runs the earlier commands again.</summary>
[StateMachine]
internal sealed partial class PriceList
{
    private readonly List<string> _prices = [];

    [Command]
    public Reply Write(decimal price)
    {
        _prices.Add($"{price}");
        return price < 0 ? Reply.Reject("negative") : Reply.Done;
    }

    [Query]
    public string Read() => string.Join(' ', _prices);
}

internal sealed record PriceAccepted;

[StateMachine, Awaits<PriceAccepted>]
internal sealed partial class PriceOffer
{
    [Workflow]
    private static async WorkflowTask<string> Run(decimal price, WorkflowContext<PriceOffer> flow)
    {
        string sent = await flow.Start().Send($"{price}", price);
        await flow.Signal<PriceAccepted>();
        return $"{price} {sent}";
    }

    [Effect]
    private static Task<string> Send(string text, decimal price) => Task.FromResult($"{text} {price}");
}
