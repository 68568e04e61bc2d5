using Dike.TestCluster.Tests.Background;
using Dike.TestCluster.Tests.Ids;
using Dike.TestCluster.Tests.Web;
using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Builder;

namespace Dike.TestCluster.Tests.Backup;

public sealed class Format6Tests
{
    /// <summary>In room "a", Ann has said "ann 1" and has left. Then Bob has said "bob 1".</summary>
    private static byte[] Stored => File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Backup", "format6-deletion.dikebak"));

    [Theory]
    [InlineData("event", 8, 5)]
    [InlineData("deletion", 8, 6)]
    [InlineData("deletion", 7, 3)]
    [InlineData("workflow", 8, 6)]
    [InlineData("workflow", 7, 5)]
    [InlineData("failed timer", 8, 6)]
    [InlineData("failed timer", 7, 5)]
    public async Task Backup_HasFormat6_OnlyForContentOfLevel8(string content, int level, int format)
    {
        await using DikeTestCluster cluster = await StartAsync(level);
        switch (content)
        {
            case "event":
                await cluster.Client.Room("a").SayAsync("ann 1");
                break;
            case "deletion":
                await cluster.Client.Room("a").LeaveAsync(erases: false);
                break;
            case "workflow":
                await cluster.Client.Raffle("a").StartHoldAsync();
                break;
            default:
                await cluster.Client.Plan("a").BreakAsync(true);
                await cluster.Client.Plan("a").AtAsync(cluster.Now, 1);
                break;
        }

        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(format, (await cluster.Client.BackUpAsync())[7]);
    }

    [Fact]
    public async Task StoredBackup_KeepsTheOwnersOfAKeyApart()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web => web.MapDike<Room>("/rooms", api => api.ExposeEvents()).AllowAnonymous(),
            configure: options => options.AddStateMachine<Room>(ring => ring.Partitions = 1));
        IDikeClient client = app.Cluster.Client;

        await client.RestoreAsync(Stored);

        using HttpResponseMessage response = await app.OpenAsync("/rooms/a/events", null, ("Accept", "text/event-stream"));
        using var stream = new StreamReader(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync());
        string? line;
        do
        {
            line = await stream.ReadLineAsync();
        }
        while (line?.StartsWith("data:", StringComparison.Ordinal) == false);

        Assert.Matches("bob 1", line);
        List<DikeEvent> history = await client.RoomEvents("a").ReadHistoryAsync().ToListAsync();
        Assert.Equal(["ann 1", "bye", "bob 1"], history.Select(one => ((Uttered)one.Data!).Text));
        Assert.Equal((6, 6), (Stored[7], (await client.BackUpAsync())[7]));
    }

    private static Task<DikeTestCluster> StartAsync(int level) => DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }
        .AddStateMachine<Room>(ring => ring.Partitions = 1)
        .AddStateMachine<Raffle>()
        .AddStateMachine<Background.Plan>()
        .Configure(node => node.LogAt(level)));
}
