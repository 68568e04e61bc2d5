using System.CommandLine;

namespace Dike.Benchmarks.Compare;

/// <summary>The runtime's compilation settings, which every .NET process of a comparison inherits.</summary>
internal static class Compilation
{
    public static Option<string> Option { get; } = new Option<string>("--compilation")
    {
        Description = "How Dike and its .NET peers compile. 'tiered' is the runtime's default, and 'no-quick-jit' the template's.",
        DefaultValueFactory = _ => "tiered",
        Recursive = true,
    }.AcceptOnlyFromAmong("tiered", "no-pgo", "no-quick-jit", "no-tiers");

    /// <returns>A paragraph that states the settings.</returns>
    public static string Apply(ParseResult parsed)
    {
        bool hasTiers = parsed.GetValue(Option) != "no-tiers";
        bool hasProfiles = parsed.GetValue(Option) == "tiered";
        bool hasQuickJit = parsed.GetValue(Option) != "no-quick-jit";
        Environment.SetEnvironmentVariable("DOTNET_TC_QuickJit", hasQuickJit ? "1" : "0");
        Environment.SetEnvironmentVariable("DOTNET_TieredCompilation", hasTiers ? "1" : "0");
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", hasProfiles ? "1" : "0");
        return $"All .NET processes run with TieredCompilation={hasTiers}, TieredCompilationQuickJit={hasQuickJit} and TieredPGO={hasProfiles}.\n\n";
    }
}
