using System.Reflection;
using Dike.Testing.Checkers;
using Dike.Testing.Tests.Simulation;

namespace Dike.Testing.Tests.Checkers;

/// <summary>
/// A checker that was never seen to reject much may be blind: each is shown fifty bad histories at least, every one of them in a test of its own. So is each set of rules: one that is blind
/// would not show among the others of its checker.
/// </summary>
public sealed class BadHistoriesTests
{
    private const int Fewest = 50;

    private static readonly Dictionary<Type, int> Counts = new()
    {
        [typeof(AgreementChecker)] = AgreementCheckerTests.BadNames.Count,
        [typeof(ConvergenceChecker)] = ConvergenceCheckerTests.BadEndNames.Count,
        [typeof(DecisionRules)] = BadReports.Decisions.Count() + BadReports.Applying.Count(),
        [typeof(DiskView)] = DiskViewTests.BadNames.Count,
        [typeof(LeadershipChecker)] = LeadershipCheckerTests.Bad.Count,
        [typeof(LeaseRules)] = BadReports.Leases.Count(),
        [typeof(LedgerChecker)] = LedgerCheckerTests.BadNames.Count,
        [typeof(LinearizabilityChecker)] = InlineDataOf(typeof(LinearizabilityCheckerTests), "_Rejects"),
        [typeof(MemoryChecker)] = MemoryCheckerTests.BadNames.Count,
        [typeof(ReplyRules)] = ReplyRulesTests.BadNames.Count,
        [typeof(TransactionChecker)] = TransactionCheckerTests.BadPairs.Count,
        [typeof(VoteRules)] = BadReports.Votes.Count(),
        [typeof(WitnessChecker)] = WitnessCheckerTests.BadRunNames.Count,
    };

    public static TheoryData<string> Checkers =>
        [.. Counts.Keys.SelectMany(type => type.Assembly.GetTypes()).Where(IsChecker).Union(Counts.Keys).Select(type => type.Name)];

    [Theory]
    [MemberData(nameof(Checkers))]
    public void Count_OfEachChecker_IsFiftyAtLeast(string checker)
    {
        int count = Counts.Single(of => of.Key.Name == checker).Value;

        Assert.True(count >= Fewest, $"{checker} is shown {count} bad histories");
    }

    private static bool IsChecker(Type type) =>
        type.Namespace == typeof(WitnessChecker).Namespace && (type.Name.EndsWith("Checker", StringComparison.Ordinal) || type.Name.EndsWith("Rules", StringComparison.Ordinal));

    private static int InlineDataOf(Type tests, string ending) =>
        tests.GetMethods().Where(method => method.Name.EndsWith(ending, StringComparison.Ordinal)).Sum(method => method.GetCustomAttributes<InlineDataAttribute>().Count());
}
