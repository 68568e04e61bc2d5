using System.ComponentModel.DataAnnotations;
using System.Text.Json.Nodes;
using Dike.Workflows;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class WorkflowRouteTests
{
    [Fact]
    public async Task StateUpdatesAndStarts_AreServed_AndDescribed()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.MapOpenApi();
                web.MapDike<Auction>("/lots", api => api.Expose("SignalOrStart", "Update", "State", "Outcome").ExposeIndex("ByPrice", "State"))
                    .AllowAnonymous();
            },
            services => services.AddOpenApi().AddDikeOpenApi(),
            options => options.AddStateMachine<Auction>());

        Assert.Matches("^422 .*not-started", await app.SendAsync("/lots/1/update-bid", "{'update':{'price':5}}"));
        Assert.Matches("^400 .*'place':'least'", await app.SendAsync("/lots/1/signal-or-start-visit", "{'signal':{},'least':0}"));
        Assert.Matches("^204", await app.SendAsync("/lots/1/signal-or-start-visit", "{'signal':{},'least':3}"));
        Assert.Matches("^422 .*too-low", await app.SendAsync("/lots/1/update-bid", "{'update':{'price':2}}"));
        Assert.Matches("^400 .*'place':'update.price'", await app.SendAsync("/lots/1/update-bid", "{'update':{'price':1000}}"));
        Assert.Equal("200 3", await app.SendAsync("/lots/1/update-bid", "{'update':{'price':5}}", ("Idempotency-Key", "bid")));
        Assert.Equal("200 3", await app.SendAsync("/lots/1/update-bid", "{'update':{'price':5}}", ("Idempotency-Key", "bid")));
        Assert.Equal("200 5", await app.SendAsync("/lots/1/state"));
        Assert.Matches("^200 .*'key':'1','value':5", await app.SendAsync("/lots/by-price?price=5"));
        Assert.Matches("^200 .*'instance':'\\d+'.*Running", await app.SendAsync("/lots/1/outcome"));

        Assert.DoesNotContain("failureCode", await app.SendAsync("/lots/1/outcome"), StringComparison.Ordinal);
        Assert.Equal("200 5", await app.SendAsync("/lots/1/update-bid", "{'update':{'price':100}}"));
        Assert.Matches("^200 .*'failureCode':'too-dear'", await app.SendAsync("/lots/1/outcome"));

        Assert.Contains("failureCode", (await app.GetAsync("/openapi/v1.json"))["components"]!.ToJsonString(), StringComparison.Ordinal);
        JsonNode paths = (await app.GetAsync("/openapi/v1.json"))["paths"]!;
        Assert.Matches("waits for its answer", paths["/lots/{key}/update-bid"]!.ToJsonString());
        Assert.Equal(5, paths.AsObject().Count);
    }

    [Fact]
    public async Task Retry_TakesNoArguments()
    {
        await using PurseApp app = await JarApp.StartAsync(web => web.MapDike<Errand>("", api => api.Expose("Retry")).AllowAnonymous());
        await app.Cluster.Client.Errand("1").StartRunAsync(1);
        await app.Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

        Assert.Matches("^400 .*A retry takes no arguments.*'place':'fromStart'", await app.SendAsync("/1/retry", "{'fromStart':true}"));
        Assert.Equal("204", await app.SendAsync("/1/retry", ""));
    }
}

internal sealed record Visit;

internal sealed record Bid([Range(1, 100)] int Price);

/// <summary>Answers each bid with the price that it has beaten.</summary>
[StateMachine, Awaits<Visit>(Starts = true), DikeUpdate<Bid, int>, StateIndex("ByPrice", nameof(_price))]
internal sealed partial class Auction
{
    [DikeWorkflowState]
    private int _price;

    [Workflow(Reuse = DikeWorkflowReuse.AfterEnd)]
    private static async WorkflowTask Sell([Range(1, 100)] int least, WorkflowContext<Auction> flow)
    {
        flow.State = least;
        while (await flow.Update<Bid, int>(TimeSpan.FromDays(1), bid => bid.Price > flow.State ? Reply.Done : Reply.Reject("too-low")) is { } update)
        {
            update.Reply(flow.State);
            flow.State = update.Request.Price < 100 ? update.Request.Price : throw flow.Fail("too-dear");
        }
    }
}
