using Dike;
using Dike.Node;
using Post;

var builder = WebApplication.CreateBuilder(args);
builder.AddDike(dike => dike.AddRing<Customer>().AddRing<Depot>().AddRing<Quote>().AddRing<Shipment>().AddRing<Delivery>()
    .AddRing<Invoice>().AddRing<Series>().AddRing<Ledger>()
    .AddConsumer<Customer, Bookkeeper>("books"));
builder.Services.AddSingleton<IPrinter, Office>().AddSingleton<IBooks, Office>();
builder.Services.AddDikeProblemDetails();
builder.Services.AddOpenApi().AddDikeOpenApi();

var app = builder.Build();
app.MapOpenApi();
app.MapDikeHealthChecks().AllowAnonymous();
app.MapDike<Customer>("/customers", api => api.Expose("Register", "Deposit", "Read", "Tip", "Tipped").ExposeIndex("ByCountry", "Read"))
    .AllowAnonymous();
app.MapDike<Depot>("/depots", api => api.Expose("Read")).AllowAnonymous();
app.MapDike<Shipment>("/shipments", api => api.Expose("StartShip", "Update", "Signal", "State", "Result")).AllowAnonymous();
app.MapDike<Invoice>("/tenants/{tenant}/invoices", api => api.KeyFrom("{tenant}:{key}").ArgumentFrom("tenant", "{tenant}")
        .Expose("Issue", "Total").KeyArgument("sale.buyer").AllowAnyValue("sale.charges"))
    .AllowAnonymous();
app.MapDike<Ledger>("/tenants/{tenant}/ledgers", api => api.KeyFrom("{tenant}:{key}").Expose("Settle", "SumOpen", "Owed").AllowAnyValue("invoices"))
    .AllowAnonymous();
app.Run();

internal sealed class Office(ILogger<Office> logger) : IPrinter, IBooks
{
    public Task<Label> PrintAsync(Address to, Speed speed) => Task.FromResult(new Label(to.Town, speed));

    public void Note(string key, long sequence, Credited credit) => logger.LogInformation("{Key} got {Cents} cents", key, credit.Amount.Cents);
}
