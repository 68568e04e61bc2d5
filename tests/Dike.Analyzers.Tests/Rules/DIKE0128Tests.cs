using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0128Tests
{
    private const string Configuration = "private static readonly Microsoft.Extensions.Configuration.IConfiguration Settings = null!; ";

    [Theory]
    [InlineData("""[Command] public void A() => name = [|Settings["Name"]|] ?? "";""")]
    [InlineData("""[Query] public string? A() => [|Settings.GetSection("Name").Value|];""")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0128", Configuration + members);

    [Theory]
    [InlineData("""[Command] public void A(CommandContext context) => count += context.GetSetting<int>("Step") * context.GetSetting("Times", 1);""")]
    [InlineData("""[Query] public decimal A(QueryContext context) => context.GetSetting<decimal>("Price");""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("""[Command] public void A() => name = Settings["Name"] ?? "";""")]
    [InlineData("static readonly Microsoft.Extensions.Options.IOptions<Item> Options = null!; [Command] public string A() => Options.Value.Name;")]
    [InlineData("static class Prices { public static int Tea { get; set; } } [Command] public void A() => count = Prices.Tea;")]
    public async Task EveryWayToReadASetting_IsToldTheSafeOne(string members) => Assert.Contains(
        await AnalyzerRun.DiagnosticsAsync(Shop.Source(Configuration + members)),
        said => said.GetMessage(null).Contains("context.GetSetting", StringComparison.Ordinal));
}
