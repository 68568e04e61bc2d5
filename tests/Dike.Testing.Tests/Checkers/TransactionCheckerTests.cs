using Dike.Testing.Checkers;

namespace Dike.Testing.Tests.Checkers;

public sealed class TransactionCheckerTests
{
    private static readonly LedgerCall[] Writes =
    [
        new(1, ["a", "b"], 0, 10, OperationEnd.Done),
        new(2, ["a", "b"], 0, 10, OperationEnd.Unknown),
        new(3, ["a", "b"], 20, 30, OperationEnd.Done),
        new(4, ["a", "b"], 20, 30, OperationEnd.NotApplied),
    ];

    private static readonly string[] Valid = ["13", "123", "213", "132"];
    private static readonly string[] Ledgers = [.. Valid, "", "31", "133", "134"];

    /// <summary>Every write names both keys, so only two equal and valid ledgers are right.</summary>
    public static TheoryData<string, string> BadPairs { get; } =
        [.. from a in Ledgers from b in Ledgers where a != b || !Valid.Contains(a) select (a, b)];

    [Theory]
    [MemberData(nameof(BadPairs))]
    public void Check_UnequalOrInvalidLedgers_Fails(string a, string b) => Assert.NotNull(Check(a, b));

    [Theory]
    [InlineData("13")]
    [InlineData("213")]
    [InlineData("132")]
    public void Check_UnknownOutcomeAnywhereOrNowhere_Passes(string ledger) => Assert.Null(Check(ledger, ledger));

    [Theory]
    [InlineData("123", "13", "not atomic")]
    [InlineData("113", "113", "2 times")]
    [InlineData("1", "1", "acknowledged and took no effect")]
    [InlineData("134", "134", "NotApplied and took effect")]
    [InlineData("139", "13", "no transaction may have written")]
    [InlineData("123", "213", "not serializable")]
    [InlineData("31", "31", "not serializable")]
    public void Check_WrongLedgers_Fails(string a, string b, string failure) => Assert.Contains(failure, Check(a, b), StringComparison.Ordinal);

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(1, 2, true)]
    [InlineData(2, 1, false)]
    [InlineData(0, 1, false)]
    [InlineData(2, 3, false)]
    public void Check_TwoReadsDuringATransaction_MustNotGoBack(long first, long second, bool isValid)
    {
        var ofA = new LedgerCall(5, ["a"], 21, 22, OperationEnd.Done) { Length = first };
        var ofB = new LedgerCall(6, ["b"], 23, 24, OperationEnd.Done) { Length = second };

        Assert.Equal(isValid, Check("13", "13", ofA, ofB) is null);
    }

    private static string? Check(string a, string b, params LedgerCall[] reads) =>
        TransactionChecker.Check([.. Writes, .. reads], new Dictionary<string, long[]> { ["a"] = Digits(a), ["b"] = Digits(b) });

    private static long[] Digits(string text) => [.. text.Select(digit => (long)(digit - '0'))];
}
