using System.Text.Json.Nodes;
using Dike.Testing;
using Dike.Tests.Stuck;

namespace Dike.TestCluster.Tests.Web;

public sealed class DashboardStuckTests
{
    [SlowFact]
    public async Task Key_ShowsItsOwnWork_AndNoOtherKeys()
    {
        await using InspectedApp app = await InspectedApp.StartAsync(await StartAsync());
        await app.Client.Inventory("pen").RestockAsync(4);
        foreach (string key in new[] { "a", "b" })
        {
            await PlaceAsync(app.Client, key, "pen");
            await app.Client.WebOrder(key).OrderAbroadAsync();
        }

        await app.Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(10));
        JsonNode report = (await app.GetAsync("/key?ring=weborder&key=a"))["report"]!;

        Assert.Equal(["Succeeded", "Pending"], Column(report["steps"], row => row["step"]!["outcome"]));
        Assert.Equal(["""{"about":"pen"}""", "0 9 1 * * UTC"], Column(report["timers"], row => row["arguments"] ?? row["every"]).Reverse());
        Assert.Equal(["""{"count":7}""", """{"item":"pen"}"""], Column(report["pending"], row => row["arguments"]).Order(StringComparer.Ordinal));
        Assert.Equal(["""{"Customer":"ann","Item":"pen"}"""], Column(report["events"], row => row["data"]));
        Assert.Matches("sold-out", Assert.Single(Column(report["deadLetters"], row => row["entry"]!["lastError"])));
        Assert.All(["503", "There is no ring", "dike outbox retry"], text => Assert.Matches(text, report["pending"]!.ToJsonString()));
        Assert.DoesNotMatch("""gaps":\[[^\]]""", report.ToJsonString());

        await app.Client.Admin.PauseEffectsAsync();
        Assert.Matches("dike outbox resume --ring WebOrder", (await app.GetAsync("/key?ring=WebOrder&key=a")).ToJsonString());
        await app.Cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task LongListsAndValues_AreCutVisibly()
    {
        await using InspectedApp app = await InspectedApp.StartAsync(await StartAsync());
        IWebOrder order = app.Client.WebOrder("a");
        for (int round = 0; round < 25; round++)
        {
            await Task.WhenAll(order.PlaceAsync($"c{round}", $"{round}".PadRight(10_000, 'x')), order.AddGiftAsync("mug"), order.OrderAbroadAsync());
        }

        await app.Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        JsonNode report = (await app.GetAsync("/key?ring=WebOrder&key=a"))["report"]!;
        JsonNode target = (await app.GetAsync("/key?ring=Inventory&key=mug"))["report"]!;
        JsonNode stuck = (await app.GetAsync("/stuck"))["stuck"]!;

        foreach (JsonNode? list in new[] { report["timers"], report["events"], report["pending"], report["deadLetters"], target["deadLetters"] })
        {
            Assert.Equal(20, list!["items"]!.AsArray().Count);
            Assert.Matches("^Only", (string?)Assert.Single(list["gaps"]!.AsArray()));
        }

        Assert.Matches("c24.*x... cut off", (string?)report["events"]!["items"]![0]!["data"]);
        Assert.Matches("\"0x+... cut off", (string?)report["timers"]!["items"]![1]!["arguments"]);
        Assert.Equal((20, 20), (stuck["deadLetters"]!.AsArray().Count, stuck["failing"]!.AsArray().Count));
        Assert.Matches("Only the oldest", stuck["gaps"]!.ToJsonString());
    }

    [SlowFact]
    public async Task PartitionThatIsDown_NeverLooksEmpty()
    {
        await using InspectedApp app = await InspectedApp.StartAsync(await StartAsync(ring => (ring.Partitions, ring.Replicas) = (1, 1)));
        await PlaceAsync(app.Client, "a", "pen");
        await app.Cluster.RunUntilIdleAsync();
        await app.Cluster.LeaderOf<Inventory>("mug").KillAsync();
        await app.Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

        JsonNode stuck = (await app.GetAsync("/stuck"))["stuck"]!;

        Assert.Single(stuck["workflows"]!.AsArray());
        Assert.Matches("did not answer: 1", stuck["gaps"]!.ToJsonString());
        Assert.Matches("did not answer: 1", (await app.GetAsync("/key?ring=WebOrder&key=a"))["report"]!["deadLetters"]!.ToJsonString());
        Assert.NotNull((await app.GetAsync("/key?ring=Inventory&key=mug", 503))["error"]);
    }

    [SlowFact]
    public async Task KeyOfATransactionInDoubt_ShowsItsLock_ThoughItsStateCannotBeRead()
    {
        await using InspectedApp app = await InspectedApp.StartAsync(await StartAsync(ring => (ring.Partitions, ring.Replicas) = (3, 1)));
        RingRoute ring = (await app.Client.Admin.GetRoutingTableAsync()).Rings.Single(one => one.Name == "Inventory");
        string[] keys = [.. Enumerable.Range(0, 100).Select(key => $"k{key}").DistinctBy(ring.PartitionOf).OrderBy(ring.PartitionOf)];
        await app.Cluster.LeaderOf<Inventory>(keys[2]).KillAsync();
        await Assert.ThrowsAsync<DikeTimeoutException>(() => app.Client.TransactAsync(
            transaction => Array.ForEach(keys, key => transaction.Inventory(key).Restock(1)), new() { Timeout = TimeSpan.FromMilliseconds(200) }));
        await app.Cluster.LeaderOf<Inventory>(keys[0]).KillAsync();

        JsonNode report = (await app.GetAsync($"/key?ring=Inventory&key={keys[1]}"))["report"]!;

        Assert.Matches("A transaction locks this key.*dike transactions", report["notices"]!.ToJsonString());
        Assert.NotNull(report["stateError"]);
    }

    [SlowFact]
    public async Task Index_IsReadInPages_AndAWrongValueIsExplained()
    {
        await using InspectedApp app = await InspectedApp.StartAsync(await StartAsync());
        await Task.WhenAll(Enumerable.Range(10, 52).Select(key => app.Client.WebOrder($"k{key}").PlaceAsync(key == 10 ? "bob" : "ann", "pen")));
        const string Path = "/keys?ring=WebOrder&index=ByCustomer";

        JsonNode first = await app.GetAsync($"{Path}&equal=ann&equal=placed");

        Assert.Equal("""["k61"]""", (await app.GetAsync($"{Path}&equal=ann&equal=placed&cursor={first["cursor"]}"))["keys"]!.ToJsonString());
        Assert.Equal("""["k10"]""", (await app.GetAsync($"{Path}&from=b&before=c"))["keys"]!.ToJsonString());
        Assert.Equal("k61", (string?)(await app.GetAsync($"{Path}&equal=ann&descending=on"))["keys"]![0]);
        Assert.Matches("expected one of", (string?)(await app.GetAsync($"{Path}&equal=ann&equal=lost", 400))["error"]);
    }

    internal static Task<DikeTestCluster> StartAsync(Action<Node.StateMachineOptions>? inventory = null) => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions().AddStateMachine<WebOrder>(ring => ring.Partitions = 1).AddStateMachine<Inventory>(inventory)
            .Configure(node => node.Access.ShowData = true));

    internal static async Task PlaceAsync(IDikeClient client, string key, string item)
    {
        await client.WebOrder(key).PlaceAsync("ann", item);
        await client.WebOrder(key).AddGiftAsync("mug");
        await client.WebOrder(key).StartFulfilAsync(item);
    }

    private static IEnumerable<string> Column(JsonNode? list, Func<JsonNode, JsonNode?> cell) =>
        list!["items"]!.AsArray().Select(row => $"{cell(row!)}");
}
