using System.Runtime.CompilerServices;
using Xunit.Sdk;
using Xunit.v3;

namespace Dike;

/// <summary>
/// The two tiers of tests. The quick tier, the default, covers every feature with few seeds and small sizes. DIKE_TESTS=full runs everything.
/// </summary>
internal static class Tier
{
    public static bool IsFull { get; } = Environment.GetEnvironmentVariable("DIKE_TESTS") switch
    {
        null or "" or "quick" => false,
        "full" => true,
        string other => throw new InvalidOperationException($"DIKE_TESTS is '{other}'. Set it to 'quick' or 'full'."),
    };

    public static T Pick<T>(T quick, T full) => IsFull ? full : quick;

    /// <summary>The quick tier keeps every eighth case, counted from the last, which is usually the newest.</summary>
    public static IEnumerable<T> Sample<T>(IEnumerable<T> cases) => IsFull ? cases : cases.Reverse().Where((_, index) => index % 8 == 0);

    /// <summary>Skips the calling test in the quick tier.</summary>
    public static void FullOnly() => Assert.SkipUnless(IsFull, "Runs with DIKE_TESTS=full.");
}

/// <summary>
/// A theory whose rows are costly variations of one feature. The quick tier runs a <see cref="Tier.Sample"/> of them.
/// </summary>
[XunitTestCaseDiscoverer(typeof(Discoverer))]
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SampledTheoryAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
    : TheoryAttribute(sourceFilePath, sourceLineNumber)
{
    internal sealed class Discoverer : TheoryDiscoverer
    {
        public override async ValueTask<IReadOnlyCollection<IXunitTestCase>> Discover(
            ITestFrameworkDiscoveryOptions discoveryOptions, IXunitTestMethod testMethod, IFactAttribute factAttribute)
        {
            return [.. Tier.Sample(await base.Discover(discoveryOptions, testMethod, factAttribute))];
        }
    }
}
