using Dike;
using LivePages;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.AddDike(dike => _ = builder.Configuration["Edited"] is null ? dike.AddStateMachine<Counter>() : dike.AddStateMachine<EditedCounter>());
builder.Services.AddHostedService<Follower>();

WebApplication app = builder.Build();
app.MapGet("/{key}", (string key, IDikeClient client) => client.Counter(key).ReadAsync());
app.MapGet("/{key}/add", (string key, IDikeClient client) => client.Counter(key).AddAsync());
app.MapGet("/{key}/notify", (string key, IDikeClient client) => client.Counter(key).NotifyAsync());
app.MapGet("/{key}/wait", (string key, IDikeClient client) => client.Counter(key, new() { MaxWait = TimeSpan.FromMinutes(10) }).WaitAsync());
app.MapGet("/{key}/live", (string key, IDikeClient client, CancellationToken aborted) =>
    TypedResults.ServerSentEvents(client.Counter(key).WatchReadAsync(aborted)));

// An ordinary request, whose second command comes after the signal.
app.MapGet("/{key}/twice", async (string key, IDikeClient client) =>
{
    await client.Counter(key).AddAsync();
    await new TaskCompletionSource().Task.WaitAsync(app.Lifetime.ApplicationStopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    return await client.Counter(key).AddAsync();
});

// It ignores cancellation, and keeps the partition too busy for the snapshot that a quiet one takes.
app.MapGet("/{key}/forever", async (string key, IDikeClient client) =>
{
    using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
    while (await timer.WaitForNextTickAsync())
    {
        Console.WriteLine($"Added {await client.Counter(key).AddAsync()}.");
    }
});
app.Run();
