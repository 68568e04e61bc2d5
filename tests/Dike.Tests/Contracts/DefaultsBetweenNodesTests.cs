using Dike.Compatibility;

namespace Dike.Tests.Contracts;

/// <summary>Nodes and assemblies name the default of an appended member, but not the value behind <c>initial</c>.</summary>
public sealed class DefaultsBetweenNodesTests
{
    [Theory]
    [InlineData("0", "default", null)]
    [InlineData("initial", "5", "Behaviour")]
    [InlineData("5", "initial", "Behaviour")]
    [InlineData("5", "6", "Incompatible")]
    public void Default_IsSpelledInAnotherWay_OnlyAKnownDifferenceIsAConflict(string before, string after, string? verdict)
    {
        (ContractSheet older, ContractSheet newer) = (With(before), With(after));

        Assert.Equal(verdict, ContractDiff.Of(older, newer).SingleOrDefault()?.Verdict.ToString());
        Assert.Equal(verdict == "Incompatible", ContractDiff.FindConflict(older, newer) is not null);
    }

    private static ContractSheet With(string absent) =>
        new ContractSet($"M machine | key | 1 | 1\nM state s | 1 | {{T}}\nM type {{T}} | class\nM member {{T}}.A | 1 | Int32 = {absent}").Sheets.Single();
}
