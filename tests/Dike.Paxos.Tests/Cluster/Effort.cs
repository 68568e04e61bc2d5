using System.Globalization;

namespace Dike.Paxos.Tests.Cluster;

/// <summary>
/// How many random schedules the tests run. The lower tiers run one in ten.
/// DIKE_SCHEDULES_FACTOR multiplies them, for long runs by hand. DIKE_MUTANTS=1 leaves one in a hundred, because the tests
/// then run once per mutant; what only proves something about many schedules is left out there. The variable also makes the build stop a run at the first
/// test that fails, see the project file.
/// </summary>
internal static class Effort
{
    private const string FactorVariable = "DIKE_SCHEDULES_FACTOR";
    private const string MutantsVariable = "DIKE_MUTANTS";

    public const string WhyLeftOut = $"{MutantsVariable} is set.";

    public static bool IsReduced { get; } = Environment.GetEnvironmentVariable(MutantsVariable) == "1";

    public static int Of(int usual) =>
        IsReduced ? usual / 100
        : Tier.Pick(quick: usual / 10, full: usual) * int.Parse(Environment.GetEnvironmentVariable(FactorVariable) ?? "1", CultureInfo.InvariantCulture);
}
