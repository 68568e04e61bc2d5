using Dike;
using WebCounter;

// A failed node makes Run throw. .NET would then abort, which can crash or hang the first process of a container.
AppDomain.CurrentDomain.UnhandledException += (_, crash) =>
{
    Console.Error.WriteLine(crash.ExceptionObject is DikeException error ? error.Message : crash.ExceptionObject);
    Environment.Exit(1);
};

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.AddDike(dike => dike.AddStateMachine<Counter>());

WebApplication app = builder.Build();
app.MapPost("/counters/{key}/add/{n:long}", (string key, long n, IDikeClient dike) => dike.Counter(key).AddAsync(n));
app.MapGet("/counters/{key}", (string key, IDikeClient dike) => dike.Counter(key).ReadAsync());
app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.Run();
