using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0046Tests
{
    [SampledTheory]
    [InlineData("""private static readonly Regex Word = new("a", RegexOptions.None, TimeSpan.FromSeconds(1)); [Command] public bool A() => [|Word|].IsMatch(name);""")]
    [InlineData("""[GeneratedRegex("a", RegexOptions.None, 100)] private static Regex Word() => null!; [Command] public bool A() => [|Word()|].IsMatch(name);""")]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "i", [|RegexOptions.IgnoreCase|] | RegexOptions.Multiline);""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, [|"(?i)id"|]);""", DiagnosticSeverity.Warning)]
    [InlineData("""private static readonly Regex Word = new("a(?si-m:id)", RegexOptions.Compiled); [Command] public bool A() => [|Word|].IsMatch(name);""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, [|"(?-s+I)id"|]);""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "(?i)id", [|RegexOptions.IgnoreCase|]);""", DiagnosticSeverity.Warning)]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0046", members, severity);

    [SampledTheory]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "i", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, Regex.InfiniteMatchTimeout);""")]
    [InlineData("""[GeneratedRegex("a", RegexOptions.IgnoreCase)] private static Regex Word() => (Regex)AppContext.GetData("a")!; [Command] public bool A() => Word().IsMatch(name);""")]
    [InlineData("""[Command] public bool A(RegexOptions given) => Regex.IsMatch(name, "(?i)id", RegexOptions.CultureInvariant) || Regex.IsMatch(name, "(?i)id", given);""")]
    [InlineData("""[Command] public bool A() => Regex.IsMatch("(?i)", @"(\(?i)[(?i)](?-i)(?<i>a)");""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [Theory]
    [InlineData(
        """[Command] public bool A() => Regex.IsMatch(name, "i", RegexOptions.IgnoreCase);""",
        """[Command] public bool A() => Regex.IsMatch(name, "i", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);""")]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "(?i)id");""", null)]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) => Shop.FixesAsync<CultureFixProvider>(members, expected);
}
