using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Dike.TestCluster.Tests.Web;

/// <summary>Dike's responses beside MVC, and beside the app's own handlers and writers.</summary>
public sealed class ProblemPipelineTests
{
    public static MatrixTheoryData<string, bool, bool> Pipelines { get; } = new(["Production", "Development"], [true, false], [true, false]);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Pipelines))]
    public async Task EveryPath_GivesOneBody_CustomizedOnce(string environment, bool usesHandler, bool isMvcFirst)
    {
        List<Exception?> customized = [];
        await using WebApplication app = await TestApp.StartAsync(environment, Register, web =>
        {
            (usesHandler ? web.UseExceptionHandler() : web).UseRouting();
            web.MapControllers();
            web.MapGet("/minimal", Reject);
        });

        foreach (string path in new[] { "/minimal", "/plain", "/api" })
        {
            foreach (string accept in new[] { "*/*", "application/json", "text/html" })
            {
                customized.Clear();
                using HttpClient http = app.GetTestClient();
                http.DefaultRequestHeaders.Accept.ParseAdd(accept);
                using HttpResponseMessage response = await http.GetAsync(path);
                JsonObject body = JsonNode.Parse(await response.Content.ReadAsStringAsync())!.AsObject();

                Assert.Equal((422, "urn:dike:rejection:sold%20out"), ((int)response.StatusCode, (string?)body["type"]));
                Assert.Equal("type title status detail code outcome traceId", string.Join(' ', body.Select(member => member.Key)));
                Assert.IsType<CommandRejectedException>(Assert.Single(customized));
            }
        }

        void Register(IServiceCollection services)
        {
            (isMvcFirst ? services : services.AddDikeProblemDetails()).AddControllers().AddApplicationPart(GetType().Assembly);
            services.AddDikeProblemDetails().AddProblemDetails(options => options.CustomizeProblemDetails = context =>
            {
                customized.Add(context.Exception);
                context.ProblemDetails.Extensions.Remove("rejectionCode");
            });
        }
    }

    [Theory]
    [InlineData(true, 422)]
    [InlineData(false, 500)]
    public async Task Handlers_RunInOrder_AndAnEarlierOneIsWarnedOf(bool isDikeFirst, int expected)
    {
        using var log = new EventIds();
        await using WebApplication app = await TestApp.StartAsync(
            "Production",
            services => (isDikeFirst ? services.AddDikeProblemDetails() : services)
                .AddExceptionHandler<CatchAll>().AddDikeProblemDetails().AddSingleton<ILoggerProvider>(log),
            web => web.UseExceptionHandler().Run(http => http.Response.WriteAsJsonAsync(Reject())));

        using HttpResponseMessage response = await app.GetTestClient().GetAsync("/");

        Assert.Equal((expected, !isDikeFirst), ((int)response.StatusCode, log.Seen.Contains((3012, null))));
    }

    [Theory]
    [InlineData("Development", false)]
    [InlineData("Production", true)]
    public async Task Rejection_LogsNoStack_ButABugDoes(string environment, bool usesHandler)
    {
        using var log = new EventIds();

        // An empty builder adds no developer exception page.
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders().AddProvider(log);
        builder.Services.AddDikeProblemDetails();
        await using WebApplication app = builder.Build();
        (usesHandler ? app.UseExceptionHandler() : app)
            .Run(http => http.Request.Path == "/bug" ? throw new FormatException() : http.Response.WriteAsJsonAsync(Reject()));
        await app.StartAsync();

        using HttpResponseMessage rejected = await app.GetTestClient().GetAsync("/");
        using HttpResponseMessage failed = await app.GetTestClient().GetAsync("/bug");

        Assert.Equal((422, 500), ((int)rejected.StatusCode, (int)failed.StatusCode));
        Assert.IsType<FormatException>(Assert.Single(log.Seen, entry => entry.Error is not null).Error);
    }

    [Fact]
    public async Task WriterOfTheApp_IsUsed()
    {
        await using WebApplication app = await TestApp.StartAsync(
            "Production",
            services => services.AddSingleton<IProblemDetailsWriter, OutcomeWriter>().AddDikeProblemDetails(),
            web => web.MapGet("/", Reject));

        using HttpResponseMessage response = await app.GetTestClient().GetAsync("/");

        Assert.Equal("Refused", await response.Content.ReadAsStringAsync());
    }

    internal static int Reject() => Reply.Reject<int>("sold out").Value;

    private sealed class CatchAll : IExceptionHandler
    {
        public ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken) => new(true);
    }

    private sealed class OutcomeWriter : IProblemDetailsWriter
    {
        public bool CanWrite(ProblemDetailsContext context) => true;

        public ValueTask WriteAsync(ProblemDetailsContext context) =>
            new(context.HttpContext.Response.WriteAsync($"{context.ProblemDetails.Extensions["outcome"]}"));
    }

    private sealed class EventIds : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<(int Id, Exception? Error)> Seen { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Seen.Enqueue((eventId.Id, exception));

        public void Dispose() => Seen.Clear();
    }
}

public sealed class PlainController : ControllerBase
{
    [HttpGet("/plain")]
    public IActionResult Get() => Ok(ProblemPipelineTests.Reject());
}

[ApiController]
public sealed class ApiController : ControllerBase
{
    [HttpGet("/api")]
    public IActionResult Get() => Ok(ProblemPipelineTests.Reject());
}
