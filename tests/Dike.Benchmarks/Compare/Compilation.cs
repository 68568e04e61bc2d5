using System.CommandLine;

namespace Dike.Benchmarks.Compare;

/// <summary>The runtime's compilation settings, which every .NET process of a comparison inherits.</summary>
internal static class Compilation
{
    public static Option<string> Option { get; } = new Option<string>("--compilation")
    {
        Description = "How Dike and its .NET peers compile. 'tiered' is the runtime's default.",
        DefaultValueFactory = _ => "tiered",
        Recursive = true,
    }.AcceptOnlyFromAmong("tiered", "no-pgo", "no-tiers");

    /// <returns>A paragraph that states the settings.</returns>
    public static string Apply(ParseResult parsed)
    {
        bool hasTiers = parsed.GetValue(Option) != "no-tiers";
        bool hasProfiles = parsed.GetValue(Option) == "tiered";
        Environment.SetEnvironmentVariable("DOTNET_TieredCompilation", hasTiers ? "1" : "0");
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", hasProfiles ? "1" : "0");
        return $"All .NET processes run with TieredCompilation={hasTiers} and TieredPGO={hasProfiles}.\n\n";
    }
}
