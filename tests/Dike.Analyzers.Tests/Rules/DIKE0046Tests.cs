using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0046Tests
{
    [SampledTheory]
    [InlineData("""private static readonly Regex Word = new("a", RegexOptions.None, TimeSpan.FromSeconds(1)); [Command] public bool A() => [|Word|].IsMatch(name);""")]
    [InlineData("""[GeneratedRegex("a", RegexOptions.None, 100)] private static Regex Word() => null!; [Command] public bool A() => [|Word()|].IsMatch(name);""")]
    [InlineData("""private static readonly Regex Word = new("a(?si-m:id)", RegexOptions.Compiled); [Command] public bool A() => [|Word|].IsMatch(name);""")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0046", members);

    [SampledTheory]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "i", RegexOptions.IgnoreCase | RegexOptions.Multiline);""")]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "(?i)id");""")]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "(?-s+I)id");""")]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "(?i)id", RegexOptions.IgnoreCase);""")]
    public Task HostCulture_IsFlaggedOnlyInAStaticInitializer(string members) => Shop.NeedsCultureAsync("DIKE0046", members);

    [SampledTheory]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "i", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, Regex.InfiniteMatchTimeout);""")]
    [InlineData("""[GeneratedRegex("a", RegexOptions.IgnoreCase)] private static Regex Word() => (Regex)AppContext.GetData("a")!; [Command] public bool A() => Word().IsMatch(name);""")]
    [InlineData("""[Command] public bool A(RegexOptions given) => Regex.IsMatch(name, "(?i)id", RegexOptions.CultureInvariant) || Regex.IsMatch(name, "(?i)id", given);""")]
    [InlineData("""[Command] public bool A() => Regex.IsMatch("(?i)", @"(\(?i)[(?i)](?-i)(?<i>a)");""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(
        """[Command] public bool A() => Regex.IsMatch(name, "i", RegexOptions.IgnoreCase);""",
        """[Command] public bool A() => Regex.IsMatch(name, "i", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);""")]
    [InlineData("""[Command] public bool A() => Regex.IsMatch(name, "(?i)id");""", null)]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) =>
        Shop.FixesAsync<CultureFixProvider>(InHostCulture(members)!, InHostCulture(expected));

    private static string? InHostCulture(string? members) =>
        members?.Contains(" A(", StringComparison.Ordinal) == true ? Shop.InStaticInitializer(members) : members;
}
