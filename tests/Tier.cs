using System.Runtime.CompilerServices;
using Xunit.Sdk;
using Xunit.v3;

namespace Dike;

/// <summary>Each tier runs all tests of the tiers before it.</summary>
internal enum Tiers
{
    /// <summary>Every feature, without the slow tests.</summary>
    Quick,

    /// <summary>The slow tests too, with few seeds and small sizes.</summary>
    Standard,

    /// <summary>Everything.</summary>
    Full,
}

/// <summary>The tier of this run, which DIKE_TESTS selects.</summary>
internal static class Tier
{
    public static Tiers Current { get; } = Environment.GetEnvironmentVariable("DIKE_TESTS") switch
    {
        null or "" => HasFilter ? Tiers.Standard : Tiers.Quick,
        "quick" => Tiers.Quick,
        "standard" => Tiers.Standard,
        "full" => Tiers.Full,
        string other => throw new InvalidOperationException($"DIKE_TESTS is '{other}'. Set it to 'quick', 'standard' or 'full'."),
    };

    public static bool IsFull => Current == Tiers.Full;

    /// <summary>Why a slow test is skipped, or null if it runs.</summary>
    public static string? SlowSkip => Current == Tiers.Quick ? "Runs with DIKE_TESTS=standard." : null;

    /// <summary>A run that names its tests should not skip the slow ones among them.</summary>
    private static bool HasFilter => Environment.GetCommandLineArgs()
        .Any(argument => argument.StartsWith("--filter", StringComparison.Ordinal) || argument is "-namespace" or "-class" or "-method");

    /// <summary>The quick and the standard tier share the smaller size.</summary>
    public static T Pick<T>(T quick, T full) => IsFull ? full : quick;

    /// <summary>Below the full tier, keeps every eighth case.</summary>
    public static IEnumerable<T> Sample<T>(IEnumerable<T> cases) => IsFull ? cases : EveryEighth(cases);

    /// <summary>Counts from the last case, which is usually the newest.</summary>
    public static IEnumerable<T> EveryEighth<T>(IEnumerable<T> cases) => cases.Reverse().Where((_, index) => index % 8 == 0).Reverse();

    /// <summary>Skips the calling test below the full tier.</summary>
    public static void FullOnly() => Assert.SkipUnless(IsFull, "Runs with DIKE_TESTS=full.");
}

/// <summary>A fact that the quick tier skips.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SlowFactAttribute : FactAttribute
{
    public SlowFactAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Skip = Tier.SlowSkip;
}

/// <summary>A theory that the quick tier skips, because even one row is slow.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SlowTheoryAttribute : TheoryAttribute
{
    public SlowTheoryAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Skip = Tier.SlowSkip;
}

/// <summary>A theory whose rows are costly variations of one feature. A tier runs every eighth row of the tier above.</summary>
[XunitTestCaseDiscoverer(typeof(Discoverer))]
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SampledTheoryAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
    : TheoryAttribute(sourceFilePath, sourceLineNumber)
{
    /// <summary>The lowest tier that runs every row.</summary>
    public Tiers AllFrom { get; set; } = Tiers.Full;

    /// <summary>Whether the quick tier skips the theory, because even one row is slow.</summary>
    public bool IsSlow
    {
        get;
        set
        {
            field = value;
            Skip = value ? Tier.SlowSkip : null;
        }
    }

    internal sealed class Discoverer : TheoryDiscoverer
    {
        public override async ValueTask<IReadOnlyCollection<IXunitTestCase>> Discover(
            ITestFrameworkDiscoveryOptions discoveryOptions, IXunitTestMethod testMethod, IFactAttribute factAttribute)
        {
            IReadOnlyCollection<IXunitTestCase> rows = await base.Discover(discoveryOptions, testMethod, factAttribute);
            for (Tiers tier = ((SampledTheoryAttribute)factAttribute).AllFrom; tier > Tier.Current; tier--)
            {
                rows = [.. Tier.EveryEighth(rows)];
            }

            return rows;
        }
    }
}
