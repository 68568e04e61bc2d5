using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class DashboardDataTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Development", null, true, true)]
    [InlineData("Development", "false", true, false)]
    [InlineData("Production", null, true, false)]
    [InlineData("Production", "true", false, false)]
    [InlineData("Production", "true", true, true)]
    public async Task KeysStateAndTexts_NeedTheConsentOfAppAndNodes(string environment, string? setting, bool nodesShow, bool isShown)
    {
        await using InspectedApp app = await InspectedApp.StartAsync<Journal>(environment, setting, nodesShow);
        IJournal journal = app.Client.Journal("secret-key");
        await journal.MailAsync("secret-mail");
        await app.Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(6));
        await journal.WriteAsync("secret-line", 1);
        await Assert.ThrowsAsync<CommandFailedException>(() => journal.FailAsync("secret-text"));

        int code = isShown ? 200 : 403;
        JsonNode[] answers =
        [
            await app.GetAsync(), await app.GetAsync("/keys?ring=Journal", code), await app.GetAsync("/stuck", code),
            await app.GetAsync("/state?ring=Journal&key=secret-key", code), await app.GetAsync("/key?ring=Journal&key=secret-key", code),
        ];

        Assert.Matches("Work is failing.*fix the cause.*dike outbox list", answers[0]["problems"]!.ToJsonString());
        Assert.Matches("System.FormatException", answers[0].ToJsonString());
        Assert.All(answers, answer => Assert.Matches(isShown ? "secret" : "Dike:Access:ShowData", answer.ToJsonString()));
        Assert.All(answers[..3], answer => Assert.DoesNotMatch(isShown ? "ShowData" : "secret", answer.ToJsonString()));
    }

    [Fact]
    public async Task ReasonsOfFaults_AreHiddenWithTheData()
    {
        var cluster = new ScriptedCluster("R", 2)
        {
            Node = node => node with { Findings = ["secret"] },
            Replica = (_, one) => one with
            {
                Problem = "secret",
                Revision = "1",
                BuildRevision = "2",
                Deploy = one.Partition == 1 ? DeployState.Refused : DeployState.None,
            },
        };
        await using WebApplication app = await TestApp.StartAsync(
            "Production",
            services => services.AddSingleton<IDikeClient>(cluster).AddAuthorization(),
            web => web.MapDikeDashboard().RequireAuthorization(policy => policy.RequireAssertion(_ => true)));

        string status = await app.GetTestClient().GetStringAsync("/dike/status");

        Assert.Matches("Deploy refused.*Replica halted.*Action required.*dike status", status);
        Assert.DoesNotMatch("secret", status);
    }

    [Fact]
    public async Task Keys_ComeInOrderedPages()
    {
        await using InspectedApp app = await InspectedApp.StartAsync<Account>();
        string[] keys = [.. Enumerable.Range(100, 100).Select(number => $"k{number}")];
        await Task.WhenAll(keys.Concat(["a", "b", "z"]).Select(key => app.Client.Account(key).DepositAsync(1)));

        JsonNode first = await app.GetAsync("/keys?ring=Account&prefix=k&after=a");
        JsonNode second = await app.GetAsync("/keys?ring=Account&prefix=k&after=k149");

        Assert.Equal(keys, first["keys"]!.AsArray().Concat(second["keys"]!.AsArray()).Select(key => (string)key!));
        Assert.Equal((true, false), ((bool)first["hasMore"]!, (bool)second["hasMore"]!));
        Assert.Matches("no ring 'Acount'.*Account", (string?)(await app.GetAsync("/keys?ring=Acount", 400))["error"]);
        Assert.Matches("not a valid key", (string?)(await app.GetAsync("/state?ring=Account", 400))["error"]);
    }

    [Fact]
    public async Task State_IsTheSameLiveAndRestored_AndALargeOneIsCutVisibly()
    {
        await using InspectedApp app = await InspectedApp.StartAsync<Journal>();
        await app.Client.Journal("small").WriteAsync("a", 2);
        await app.Client.Journal("large").WriteAsync(new string('x', 1_000), 100);

        for (int round = 0; round < 2; round++)
        {
            JsonNode large = (await app.GetAsync("/state?ring=Journal&key=large"))["state"]!;
            JsonArray lines = JsonNode.Parse((string)large["json"]!)!["_lines"]!.AsArray();
            Assert.Equal((66, 64 << 10), (lines.Count, (int)large["shownBytes"]!));
            Assert.Matches(@"^x+\.\.\. cut off$", (string?)lines[^1]);
            Assert.Equal("""{"_id":9223372036854775807,"_lines":["a","a"]}""", await StateAsync(app, "Journal", "small"));
            Assert.Null((await app.GetAsync("/state?ring=Journal&key=none"))["state"]);
            await app.Cluster.SnapshotAndRestoreAsync();
        }

        await app.Cluster.VerifyReplicasAsync();
    }

    [SlowFact]
    public async Task StateOfAPartition_IsShownForItsKeys_WhichCannotBeListed()
    {
        await using InspectedApp app = await InspectedApp.StartAsync<Turnstile>();
        await app.Client.Turnstile("a").PassAsync();

        Assert.Equal("""{"_passed":1}""", await StateAsync(app, "Turnstile", "a"));
        Assert.True((int)(await app.RingAsync())["usage"]!["keys"]! < 0);
        Assert.Matches("one state per partition", (string?)(await app.GetAsync("/keys?ring=Turnstile", 400))["error"]);
    }

    private static async Task<string> StateAsync(InspectedApp app, string ring, string key) =>
        JsonNode.Parse((string)(await app.GetAsync($"/state?ring={ring}&key={key}"))["state"]!["json"]!)!.ToJsonString();
}
