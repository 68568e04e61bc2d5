using System.Text.Json.Serialization;
using Dike;
using Microsoft.Data.Sqlite;
using Tickets;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.AddDike(dike => dike.AddRing<Show>().AddConsumer<Show, Sales>("sales"));
builder.Services.AddDikeProblemDetails();
builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.Converters.Add(new JsonStringEnumConverter()));
builder.Services.AddSingleton<IPayments, DemoPayments>().AddSingleton<Sales>();

// Each partition's leader runs the consumer, so the nodes share one database, beside their data directories.
string database = Path.GetFullPath(Path.Combine(builder.Configuration["Dike:Node:DataDirectory"] ?? "data", "..", "sales.db"));
builder.Services.AddSingleton(new SqliteConnectionStringBuilder { DataSource = database });

WebApplication app = builder.Build();
app.UseFileServer();
app.MapDikeDashboard("/dike");
app.MapGet("/sales", (Sales sales) => sales.Report());

RouteGroupBuilder shows = app.MapGroup("/shows/{show:maxlength(64)}");
shows.MapGet("/live", (string show, int? from, IDikeClient dike) => new DikeStreamResult()
    .Watch(dike.Show(show).WatchSeatsAsync(), "seats")
    .Watch(dike.Show(show).WatchOrdersAsync(from), "orders"));

var holdTime = TimeSpan.FromSeconds(app.Configuration.GetValue("HoldSeconds", 20));
RouteGroupBuilder buyers = shows.MapGroup("/buyers/{buyer:maxlength(32)}");
buyers.MapPost("/hold/{seat}", (string show, string buyer, int seat, IDikeClient dike) => dike.Show(show).HoldAsync(seat, buyer, holdTime));
buyers.MapPost("/pay/{order}", (string show, string buyer, int order, string card, IDikeClient dike) => dike.Show(show).PayAsync(order, buyer, card));
buyers.MapPost("/cancel/{order}", (string show, string buyer, int order, IDikeClient dike) => dike.Show(show).CancelAsync(order, buyer));

app.Run();
