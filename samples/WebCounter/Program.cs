using Dike;
using WebCounter;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.AddDike(dike => dike.AddStateMachine<Counter>());

WebApplication app = builder.Build();
app.MapPost("/counters/{key}/add/{n:long}", (string key, long n, IDikeClient dike) => dike.Counter(key).AddAsync(n));
app.MapGet("/counters/{key}", (string key, IDikeClient dike) => dike.Counter(key).ReadAsync());
app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.Run();
