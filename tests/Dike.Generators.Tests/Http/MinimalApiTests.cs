using System.Net.Http.Json;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Dike.Generators.Tests.Consumers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.Generators.Tests.Http;

/// <summary>Sends generated types and bodies to <c>MapDike</c>, and to a minimal API with the validation that ASP.NET Core generates.</summary>
public sealed class MinimalApiTests
{
    private const int Types = 24;
    private const int BodiesOfType = 12;

    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(1, Tier.Pick(quick: 1, full: 12))];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SlowTheory]
    [MemberData(nameof(Seeds))]
    public async Task GeneratedTypes_GetTheStatusAndJson_OfAMinimalApi(int seed)
    {
        var types = new RandomTypes(seed, Types);
        Assembly app = Compile(types.Source);

        // First MapDike has its defaults, and the minimal API the options that the manual lists for those.
        await CompareAsync(types, app, JsonNamingPolicy.CamelCase, ofDike: _ => { }, lastWord: null, ofPlain: json =>
        {
            json.Converters.Add(new JsonStringEnumConverter());
            SetStrict(json, true);
        });

        // Then both have the same options of the app's.
        await CompareAsync(types, app, JsonNamingPolicy.SnakeCaseLower, OfApp, json => SetStrict(json, false), OfApp);

        static void OfApp(JsonSerializerOptions json)
        {
            json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
            json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
            json.Converters.Add(new JsonStringEnumConverter(JsonNamingPolicy.CamelCase));
        }
    }

    private static void SetStrict(JsonSerializerOptions json, bool isStrict)
    {
        json.UnmappedMemberHandling = isStrict ? JsonUnmappedMemberHandling.Disallow : JsonUnmappedMemberHandling.Skip;
        json.RespectNullableAnnotations = isStrict;
        json.RespectRequiredConstructorParameters = isStrict;
    }

    private static async Task CompareAsync(
        RandomTypes types,
        Assembly app,
        JsonNamingPolicy names,
        Action<JsonSerializerOptions> ofDike,
        Action<JsonSerializerOptions>? lastWord,
        Action<JsonSerializerOptions> ofPlain)
    {
        var client = new LoopbackClient(MachineProbe.Of(app, "M"));
        await using WebApplication dike = await StartAsync(app, "MapMachine", ofDike, services => services
            .AddSingleton<IDikeClient>(client).AddDikeProblemDetails().Configure<DikeHttpOptions>(options => options.ConfigureJson = lastWord));
        await using WebApplication plain = await StartAsync(app, "MapPlain", ofPlain, services => Run(app, "Validate", services));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        List<int> statuses = [];
        List<string> differences = [];
        foreach (int type in Enumerable.Range(0, Types * BodiesOfType).Select(index => index % Types))
        {
            var body = new JsonObject { ["value"] = types.BodyOf(type, names) };
            int calls = client.Calls.Count;
            (int status, string expected) = await PostAsync(http, $"{plain.Urls.Single()}/k/echo{type}", body);
            (int actual, string answer) = await PostAsync(http, $"{dike.Urls.Single()}/k/echo{type}", body);

            // With a value that makes a constructor throw, and another fault in the JSON, it is open which of them is met first.
            bool hasTwoFaults = status == 400 && actual == 500 && expected.Length == 0
                && body.ToJsonString().Contains(":-5", StringComparison.Ordinal);
            bool isSame = (actual == status || hasTwoFaults)
                && (status == 200 ? answer == expected : answer.Contains("\"NotApplied\"", StringComparison.Ordinal));
            if (!isSame || client.Calls.Count != (status == 200 ? calls + 1 : calls))
            {
                differences.Add($"T{type} got {body.ToJsonString()}\n  Minimal API: {status} {expected}\n  MapDike: {actual} {answer}");
            }

            statuses.Add(status);
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences.Append(types.Source)));
        Assert.All([200, 400], status => Assert.InRange(statuses.Count(one => one == status), Types, statuses.Count));
    }

    private static async Task<(int Status, string Body)> PostAsync(HttpClient http, string url, JsonObject body)
    {
        using HttpResponseMessage response = await http.PostAsJsonAsync(url, body, Token);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(Token));
    }

    private static async Task<WebApplication> StartAsync(
        Assembly app, string map, Action<JsonSerializerOptions> json, Action<IServiceCollection> register)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Production" });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        register(builder.Services.AddRouting().ConfigureHttpJsonOptions(options => json(options.SerializerOptions)));
        WebApplication web = builder.Build();
        Run(app, map, web);
        await web.StartAsync(Token);
        return web;
    }

    private static void Run(Assembly app, string method, object argument) => app.GetType("Routes")!.GetMethod(method)!.Invoke(null, [argument]);

    private static Assembly Compile(string types)
    {
        CSharpCompilation project = Consumer.Compile($$"""
            using System.ComponentModel.DataAnnotations;
            using System.Text.Json.Serialization;
            using Microsoft.AspNetCore.Builder;
            using Microsoft.Extensions.DependencyInjection;
            {{RandomTypes.Shared}}
            {{types}}
            {{ForEach("public sealed record Body#(T# Value);")}}
            [StateMachine] public sealed partial class M { {{ForEach("[Command] public T# Echo#(T# value) => value;")}} }
            public static class Routes
            {
                public static void Validate(IServiceCollection services) => services.AddValidation();
                public static void MapMachine(WebApplication app) => app.MapDike<M>("", api => api{{ForEach(".Expose(\"Echo#\")")}}).AllowAnonymous();
                public static void MapPlain(WebApplication app) { {{ForEach("app.MapPost(\"/k/echo#\", (Body# body) => body.Value);")}} }
            }
            """).AddReferences(ManualTests.References);
        Type generator = Assembly.LoadFrom(Path.Combine(AppContext.BaseDirectory, "Microsoft.Extensions.Validation.ValidationsGenerator.dll"))
            .GetExportedTypes().Single(type => type.IsAssignableTo(typeof(IIncrementalGenerator)));
        return Consumer.Intercepted(
            project.WithOptions(project.Options.WithGeneralDiagnosticOption(ReportDiagnostic.Suppress)),
            "Microsoft.Extensions.Validation.Generated",
            ((IIncrementalGenerator)Activator.CreateInstance(generator)!).AsSourceGenerator()).Load();

        static string ForEach(string line) =>
            string.Join('\n', Enumerable.Range(0, Types).Select(index => line.Replace("#", $"{index}", StringComparison.Ordinal)));
    }
}
