using Dike;
using DikeNamespace;

var builder = WebApplication.CreateBuilder(args);

// Keys are spread over the partitions. Their number cannot change later.
builder.AddDike(dike => dike.AddStateMachine<DikeNamespace.Counter>(machine => machine.Partitions = 16));
builder.Services.AddDikeProblemDetails();

var app = builder.Build();
if (!app.Environment.IsDevelopment())
{
    app.UseExceptionHandler();
}

var counter = app.MapGroup("/counters/{key:maxlength(128)}");
counter.MapGet("/", (string key, IDikeClient dike) => dike.Counter(key).ReadAsync());
counter.MapPost("/add/{n:long}", (string key, long n, IDikeClient dike) => dike.Counter(key).AddAsync(n));

app.MapGet("/", () => "Try POST /counters/home/add/1 and GET /counters/home. The dashboard is at /dike.");
app.MapHealthChecks("/live", new() { Predicate = check => check.Tags.Contains("live") });
app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });

// Outside Development the dashboard answers 403 until you add .RequireAuthorization("your-policy").
app.MapDikeDashboard("/dike");

app.Run();
