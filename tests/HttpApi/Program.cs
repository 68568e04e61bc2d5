using System.Text.Json.Serialization;
using HttpApi;

WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.AddDike(dike => dike
    .AddStateMachine<Purse>(machine => machine.Partitions = 4)
    .AddStateMachine<Loan>(machine => machine.Partitions = 1)
    .AddRing<Jar>());
builder.Services.AddDikeProblemDetails().AddOpenApi().AddDikeOpenApi();
builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolverChain.Insert(0, AppJson.Default));

WebApplication app = builder.Build();
app.MapOpenApi();
app.MapDike<Purse>("/purses", api => api.Expose("Open", "Deposit", "Echo", "Balance", "Spell").ExposeEvents()).AllowAnonymous();
app.MapDike<Purse>("/purses", api => api.ExposePages().ExposeIndex("ByCity", "Balance")).AllowAnonymous();
app.MapDike<Jar>("/jars/{tenant}", api => api.KeyFrom("{tenant}:{key}").Expose("Tip", "Plan", "Split").ExposePages()
        .AllowAnyValue("amount", "party", "ways"))
    .AllowAnonymous();
app.MapDike<Loan>("/loans", api => api.Expose("StartApply", "Signal", "Cancel", "Retry", "Status", "Steps", "Result")).AllowAnonymous();
app.Run();

// Under Native AOT, MapDike needs the metadata of the exposed types and of their subclasses, as a minimal API does.
[JsonSerializable(typeof(Deposited))]
[JsonSerializable(typeof(Mixed))]
[JsonSerializable(typeof(Card))]
[JsonSerializable(typeof(Cash))]
[JsonSerializable(typeof(Party))]
[JsonSerializable(typeof(Voucher))]
[JsonSerializable(typeof(Verdict))]
[JsonSerializable(typeof(int[]))]
[JsonSerializable(typeof(string))]
internal sealed partial class AppJson : JsonSerializerContext;
