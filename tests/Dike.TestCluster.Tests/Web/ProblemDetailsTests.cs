using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using WebCounter;

namespace Dike.TestCluster.Tests.Web;

public sealed class ProblemDetailsTests
{
    private static readonly DikeCallOptions Brief = new() { Timeout = TimeSpan.FromMilliseconds(200) };

    [Theory]
    [InlineData("Production", true)]
    [InlineData("Production", false)]
    [InlineData("Development", true)]
    [InlineData("Development", false)]
    public async Task Rejection_InAnyPipeline_HasItsCodeAndStatus(string environment, bool usesHandler)
    {
        Answer plain = await AskAsync(() => Reject("sold-out"), environment, usesHandler);
        Answer mapped = await AskAsync(() => Reject("unknown-item"), environment, usesHandler, accept: "text/html");

        Assert.Equal((422, "CommandRejected", "Refused", null), plain.Summary);
        Assert.Equal(("sold-out", "Try another."), (plain["rejectionCode"], plain["detail"]));
        Assert.Equal((404, "CommandRejected", "Refused", null), mapped.Summary);
        Assert.Equal(("urn:dike:rejection:sold-out", "urn:dike:rejection:unknown-item"), (plain["type"], mapped["type"]));

        static Task<int> Reject(string code) => Task.FromResult(Reply.Reject<int>(code, "Try another.").Value);
    }

    [Fact]
    public async Task Rejection_WithoutAMessage_NamesItsCode()
    {
        Answer answer = await AskAsync(() => Task.FromResult(Reply.Reject<int>("sold-out").Value), "Production");

        Assert.Equal("The request was rejected: sold-out.", answer["detail"]);
    }

    [Fact]
    public async Task FaultsOfTheApp_Are500_AndShowTheirMessageOnlyInDevelopment()
    {
        await using var cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Counter>().AddStateMachine<Account>());
        ICounter full = cluster.Client.Counter("secret");
        await full.AddAsync(long.MaxValue);

        Answer failed = await AskAsync(() => full.AddAsync(1));
        Answer noRing = await AskAsync(() => cluster.Client.Counter("a", new() { Ring = "missing" }).AddAsync(1));
        Answer noReply = await AskAsync(() => cluster.Client.Account("a").StatementAsync());

        Assert.Equal((500, "CommandFailed", "Refused", null), failed.Summary);
        Assert.Equal((500, "NotFound", "NotApplied", null), noRing.Summary);
        Assert.Equal((500, "ReplyFailed", "Applied", null), noReply.Summary);
        Assert.Equal(("urn:dike:error:CommandFailed", "urn:dike:error:NotFound"), (failed["type"], noRing["type"]));
        Assert.DoesNotMatch("secret|Overflow", failed.Body.ToJsonString());
        Assert.Matches("secret.*Overflow", (await AskAsync(() => full.AddAsync(1), "Development"))["detail"]);
    }

    [Fact]
    public async Task FailedRead_IsNotDescribedAsACommand()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Counter>(nodes: 1);
        await cluster.Nodes[0].KillAsync();
        await using WebApplication app = await TestApp.StartAsync(
            "Production",
            services => services.AddDikeProblemDetails(),
            web => web.Run(async _ => await cluster.Client.Counter("a", Brief).ReadAsync()));
        using HttpClient http = app.GetTestClient();

        using HttpResponseMessage response = await http.GetAsync("/");

        Assert.Equal("Nothing was changed.", (string?)JsonNode.Parse(await response.Content.ReadAsStringAsync())!["detail"]);
    }

    [Fact]
    public async Task RetryAfter_IsSentOnlyWhereAPlainRetryIsSafe()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>(nodes: 1);
        await cluster.Client.Account("a").DepositAsync(1);
        IAccount account = cluster.Client.Account("a", Brief);

        Answer timedOut = await AskAsync(() => account.WatchAsync());
        Answer keyed = await AskAsync(() => cluster.Client.Account("a", new() { Timeout = Brief.Timeout, IdempotencyKey = "k" }).WatchAsync());
        Answer canceled = await AskAsync(() => account.DepositAsync(1, new CancellationToken(canceled: true)));
        await cluster.Nodes[0].KillAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(10));
        Answer unavailable = await AskAsync(() => account.DepositAsync(1));

        Assert.Equal((504, "Timeout", "Unknown", null), timedOut.Summary);
        Assert.Equal((504, "Timeout", "Unknown", "1"), keyed.Summary);
        Assert.Equal((504, "Canceled", "NotApplied", null), canceled.Summary);
        Assert.Equal((503, "Unavailable", "NotApplied", "1"), unavailable.Summary);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Production", true)]
    [InlineData("Production", false)]
    [InlineData("Development", false)]
    public async Task Failure_AfterAnotherCommand_IsUnknown_AndInvitesNoRetry(string environment, bool usesHandler)
    {
        await using var up = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Account>().AddStateMachine<Errand>());
        await using var down = await DikeTestCluster.StartAsync<Account>(nodes: 1);
        await down.Nodes[0].KillAsync();
        await down.AdvanceTimeAsync(TimeSpan.FromSeconds(10));
        IAccount lost = down.Client.Account("bob", Brief);
        Func<Task>[] applied =
        [
            () => up.Client.Account("ann").DepositAsync(1),
            () => up.Client.TransactAsync(tx => tx.Account("ann").Deposit(1)),
            () => up.Client.Errand("e").StartRunAsync(1),
            () => Assert.ThrowsAsync<DikeTimeoutException>(() => up.Client.Account("ann", Brief).WatchAsync()),
        ];
        Func<Task>[] harmless =
        [
            () => up.Client.AccountPartitions().CountAsync(),
            () => Assert.ThrowsAsync<DikeUnavailableException>(() => lost.DepositAsync(1)),
            () => Assert.ThrowsAsync<CommandRejectedException>(() => up.Client.Errand("none").CancelAsync()),
        ];

        foreach (Func<Task> first in applied)
        {
            Answer answer = await FailAfterAsync(first);
            Assert.Equal((503, "Unavailable", "Unknown", null), answer.Summary);
            Assert.DoesNotContain("never will be", answer["detail"], StringComparison.Ordinal);
        }

        foreach (Func<Task> first in harmless)
        {
            Assert.Equal((503, "Unavailable", "NotApplied", "1"), (await FailAfterAsync(first)).Summary);
        }

        Task<Answer> FailAfterAsync(Func<Task> first) => AskAsync(
            async () =>
            {
                await first();
                await lost.DepositAsync(1);
            },
            environment,
            usesHandler);
    }

    [Theory]
    [InlineData("Production")]
    [InlineData("Development")]
    public async Task CommandId_IsNowhereInTheBody(string environment)
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>(nodes: 1);
        await cluster.Client.Account("a").DepositAsync(1);
        var error = await Assert.ThrowsAsync<DikeTimeoutException>(() => cluster.Client.Account("a", Brief).WatchAsync());

        Answer answer = await AskAsync(() => throw error, environment);

        Assert.Equal((504, "Timeout", "Unknown", null), answer.Summary);
        Assert.Contains(error.CommandId.ToString(), error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(error.CommandId.ToString(), answer.Body.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Overload_RoundsRetryAfterUp()
    {
        // The endpoint never answers, so the first call waits and takes the only place.
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddDikeClient(options =>
        {
            options.Endpoints.Add($"{silent.LocalEndpoint}");
            options.MaxInFlight = 1;
            options.MaxQueuedBytes = 0;
            options.Timeout = TimeSpan.FromMinutes(1);
        });
        using IHost host = builder.Build();
        IAccount account = host.Services.GetRequiredService<IDikeClient>().Account("a");
        _ = account.DepositAsync(1);

        Assert.Equal((503, "Overloaded", "NotApplied", "1"), (await AskAsync(() => account.DepositAsync(1))).Summary);
    }

    [Fact]
    public async Task OtherExceptions_AreLeftAlone()
    {
        await Assert.ThrowsAsync<FormatException>(() => AskAsync(() => throw new FormatException(), usesHandler: false));
        Assert.Equal((500, "", "", null), (await AskAsync(() => throw new FormatException())).Summary);
    }

    [Fact]
    public Task StatusThatIsNoError_StopsTheStart() => Assert.ThrowsAsync<OptionsValidationException>(
        () => TestApp.StartAsync("Production", services => services.AddDikeProblemDetails(one => one.RejectionStatusCodes["a"] = 200), _ => { }));

    private static async Task<Answer> AskAsync(
        Func<Task> call, string environment = "Production", bool usesHandler = true, string accept = "*/*")
    {
        await using WebApplication app = await TestApp.StartAsync(
            environment,
            services => services.AddDikeProblemDetails(options => options.RejectionStatusCodes["unknown-item"] = 404),
            web => (usesHandler ? web.UseExceptionHandler() : web).Run(_ => call()));
        using HttpClient http = app.GetTestClient();
        http.DefaultRequestHeaders.Accept.ParseAdd(accept);
        using HttpResponseMessage response = await http.PostAsync("/", null);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        return new Answer(response.StatusCode, response.Headers.RetryAfter?.ToString(), JsonNode.Parse(await response.Content.ReadAsStringAsync())!);
    }

    private sealed record Answer(HttpStatusCode Status, string? RetryAfter, JsonNode Body)
    {
        public (int, string, string, string?) Summary => ((int)Status, this["code"], this["outcome"], RetryAfter);

        public string this[string member] => (string?)Body[member] ?? "";
    }
}
