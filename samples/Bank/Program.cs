using System.ComponentModel.DataAnnotations;
using Bank;
using Dike;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Diagnostics.HealthChecks;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.AddDike(dike => dike.AddStateMachine<Account>(machine => machine.Partitions = 16));
builder.Services.AddDikeProblemDetails();
builder.Services.AddValidation();
builder.Services.AddSingleton<Teller>();

WebApplication app = builder.Build();
app.MapGet("/accounts/{id:maxlength(64)}", (string id, IDikeClient dike) => dike.Account(id).BalanceAsync());
app.MapPost("/deposits", (Deposit deposit, [FromHeader(Name = "Idempotency-Key"), Required, StringLength(128)] string key, Teller teller) =>
    teller.DepositAsync(deposit, key));
app.MapPost("/transfers", (Transfer transfer, [FromHeader(Name = "Idempotency-Key"), Required, StringLength(128)] string key, Teller teller) =>
    teller.TransferAsync(transfer, key));

// Outside Development, this answers 403 until you add RequireAuthorization with your policy.
app.MapDikeDashboard("/dike");

foreach (string name in (string[])["started", "live", "ready", "quorum"])
{
    app.MapHealthChecks($"/health/{name}", new()
    {
        Predicate = check => check.Name == $"dike_{name}",
        ResultStatusCodes = { [HealthStatus.Degraded] = StatusCodes.Status503ServiceUnavailable },
    });
}

app.Run();
