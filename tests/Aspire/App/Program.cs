using Dike;
using WebCounter;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddHealthChecks();
if (args is ["client"])
{
    builder.AddDikeClient(client => client.Timeout = TimeSpan.FromMinutes(1));
}
else
{
    builder.AddDike(dike => dike.AddStateMachine<Counter>(machine => machine.Partitions = 2));
}

WebApplication app = builder.Build();
app.MapPost("/add", (IDikeClient dike) => dike.Counter("home").AddAsync(1));
app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.Run();
