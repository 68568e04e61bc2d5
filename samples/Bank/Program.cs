using Bank;
using Dike;

// A failed node makes Run throw. .NET would then abort, which can crash or hang the first process of a container.
AppDomain.CurrentDomain.UnhandledException += (_, crash) =>
{
    Console.Error.WriteLine(crash.ExceptionObject is DikeException error ? error.Message : crash.ExceptionObject);
    Environment.Exit(1);
};

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.AddDike(dike => dike.AddRing<Account>());
builder.Services.AddDikeProblemDetails();
builder.Services.AddValidation();
builder.Services.AddSingleton<Teller>();

WebApplication app = builder.Build();
app.MapGet("/accounts/{id:maxlength(64)}", (string id, IDikeClient dike) => dike.Account(id).BalanceAsync());
app.MapPost("/deposits", (Deposit deposit, HttpRequest request, Teller teller) => teller.DepositAsync(deposit, request.GetDikeIdempotencyKey()));
app.MapPost("/transfers", (Transfer transfer, HttpRequest request, Teller teller) => teller.TransferAsync(transfer, request.GetDikeIdempotencyKey()));

// Outside Development, this answers 403 until you add authentication and a policy, as in docs/operations/dashboard.md.
app.MapDikeDashboard("/dike");
app.MapDikeHealthChecks();

app.Run();
