using System.Text.Json.Nodes;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;

namespace Dike.TestCluster.Tests.Web;

public sealed class OpenApiTests
{
    [Fact]
    public async Task Document_HasRoutesTypesCommentsAndErrors()
    {
        await using PurseApp app = await PurseApp.StartAsync(
            web =>
            {
                web.MapOpenApi();
                web.MapDike<Purse>("/in/{city}", api => api.ExposeIndex("ByCity")).AllowAnonymous();
                web.MapGet("/own", () => 1).ProducesDikeProblems();
                web.MapDike<Purse>("/{region}/purses", api => api.Expose("Echo").SuppressWarning("region")).AllowAnonymous();
            },
            services => services.AddOpenApi().AddDikeOpenApi().AddDikeProblemDetails(options => options.RejectionStatusCodes["poor"] = 402));

        JsonNode document = await app.GetAsync("/openapi/v1.json");
        JsonNode paths = document["paths"]!;
        JsonNode schemas = document["components"]!["schemas"]!;
        JsonNode deposit = paths["/purses/{key}/deposit"]!["post"]!;

        Assert.Empty(OpenApiDocument.Parse(document.ToJsonString()).Diagnostic!.Errors);
        Assert.True(JsonNode.DeepEquals(document, await app.GetAsync("/openapi/v1.json")));
        Assert.Distinct(paths.AsObject().Select(path => $"{path.Value![0]!["operationId"]}"));
        Assert.Equal(("pursesDeposit", "Purse"), ($"{deposit["operationId"]}", $"{deposit["tags"]![0]}"));
        Assert.Equal("Adds `cents` to the `Balance`.", $"{deposit["summary"]}");
        Assert.Matches("'required':.'cents'.*'type':'string'.*More than zero", Text(deposit["requestBody"]));
        Assert.Matches("The new balance.*'400'.*'402'.*'404'.*'422'.*'503'.*Retry-After.*'504'", Text(deposit["responses"]));
        Assert.Matches("Returns its argument.*'region'.*'key'.*Idempotency-Key", Text(paths["/{region}/purses/{key}/echo-back"]));
        Assert.Matches("'null','string'.*text/event-stream", Text(paths["/purses/{key}/city"]));
        Assert.Matches("Purse.Deposited", Text(paths["/purses/{key}/events"]));
        Assert.Matches("'cents.from'.*nextCursor", Text(paths["/purses/by-city"]));
        Assert.DoesNotMatch("city.from", Text(paths["/in/{city}/by-city"]));
        Assert.DoesNotMatch("'mode'", Text(paths["/loans/{key}/cancel"]));
        Assert.Matches("Sends the workflow a signal", Text(paths["/loans/{key}/signal-verdict"]));
        Assert.Matches("'200'.*'504'.*DikeProblem", Text(paths["/own"]));
        Assert.Matches("NotApplied.*rejectionCode", Text(schemas["DikeProblem"]));
        Assert.Equal("['name','price']", Text(schemas["Purse.LineInput"]!["required"]));
        Assert.Matches("'name','price','note','parts'.*With tax.*One line of a bill", Text(schemas["Purse.Line"]));
    }

    private static string Text(JsonNode? node) => node!.ToJsonString().Replace('"', '\'');
}
