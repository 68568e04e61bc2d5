using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Client;

/// <summary>The key "new" wants the value in the transaction "mine". The stored claim has the stamp "old".</summary>
public sealed class ClaimRulesTests
{
    private static readonly Dictionary<string, UniqueHolding> Answers = new()
    {
        ["holds"] = new(HasRule: true, Holds: true, WillHold: true, "", IsInDoubt: false),
        ["lost"] = new(HasRule: true, Holds: false, WillHold: false, "", IsInDoubt: false),
        ["gains"] = new(HasRule: true, Holds: false, WillHold: true, "old", IsInDoubt: false),
        ["hopes"] = new(HasRule: true, Holds: false, WillHold: true, "third", IsInDoubt: false),
        ["gives"] = new(HasRule: true, Holds: true, WillHold: false, "mine", IsInDoubt: false),
        ["leaves"] = new(HasRule: true, Holds: true, WillHold: false, "third", IsInDoubt: false),
        ["doubts"] = new(HasRule: true, Holds: true, WillHold: false, "third", IsInDoubt: true),
        ["ruleless"] = new(HasRule: false, Holds: false, WillHold: false, "", IsInDoubt: false),
    };

    [Theory]
    [InlineData("old holds", "Refuse")]
    [InlineData("old leaves", "Refuse")]
    [InlineData("old gains holds", "Refuse")]
    [InlineData("old gains", "Wait")]
    [InlineData("old doubts", "Wait")]
    [InlineData("old ruleless", "Wait")]
    [InlineData("old lost hopes", "mine new")]
    [InlineData("old lost gives", "mine new gives")]
    [InlineData("mine new gives", "Keep")]
    [InlineData("mine lost", "Refuse")]
    [InlineData("old,lost,holds", "Refuse")]
    [InlineData("old,lost,gives", "Scan")]
    [InlineData("old", "Scan")]
    public void Take(string stored, string expected)
    {
        var claim = ValueClaim.Parse(stored);

        Assert.Equal(expected, TextOf(ClaimRules.Take(claim, Ask(ClaimRules.AskedToTake(claim, "new")), "new", "mine")));
    }

    [Theory]
    [InlineData("old new", "Keep")]
    [InlineData("old lost", "next new")]
    [InlineData("old holds unasked", "next holds unasked new")]
    [InlineData("old gains", "Wait")]
    [InlineData("old", "next,new")]
    public void Adopt(string stored, string expected)
    {
        var claim = ValueClaim.Parse(stored);

        Assert.Equal(expected, TextOf(ClaimRules.Adopt(claim, Ask(ClaimRules.AskedToAdopt(claim, ["new"])), ["new"], "next")));
    }

    [Theory]
    [InlineData("old lost", "Remove")]
    [InlineData("old holds", "Keep")]
    [InlineData("old holds unasked lost", "next holds unasked")]
    [InlineData("old gains lost", "Wait")]
    [InlineData("old leaves lost", "Wait")]
    [InlineData("old,unasked,lost", "next,unasked")]
    [InlineData("old,lost", "next")]
    public void Trim(string stored, string expected)
    {
        var claim = ValueClaim.Parse(stored);

        Assert.Equal(expected, TextOf(ClaimRules.Trim(claim, Ask(ClaimRules.AskedToTrim(claim, ["lost"])), "next")));
    }

    [Theory]
    [InlineData("old lost", "Found ")]
    [InlineData("old lost holds", "Found holds")]
    [InlineData("old gains", "Wait")]
    [InlineData("old,lost,holds", "Scan")]
    public void Find(string stored, string expected)
    {
        var claim = ValueClaim.Parse(stored);

        Assert.Equal(expected, TextOf(ClaimRules.Find(claim, Ask(claim.Keys))));
    }

    [Fact]
    public void MissingAnswerOrOldStamp_BreaksAnInvariant()
    {
        Assert.Throws<InvalidOperationException>(() => ClaimRules.Take(ValueClaim.Parse("old holds"), [], "new", "mine"));
        Assert.Throws<InvalidOperationException>(() => ClaimRules.Trim(ValueClaim.Parse("old lost"), Ask(["lost"]), "old"));
    }

    [Fact]
    public void CrowdedClaim_HasTheSameWitnessesInAnyOrder_AndIsOneWord()
    {
        string[] keys = [.. Enumerable.Range(0, 100).Select(number => $"a b,%2C{number}")];

        var claim = ValueClaim.Of("stamp", keys);
        ValueClaim stepwise = Enumerable.Reverse(keys).Aggregate(new ValueClaim("stamp", []), (sofar, key) => sofar.With([key]));

        Assert.Equal((true, ValueClaim.Witnesses, claim.Text), (claim.IsCrowded, claim.Keys.Length, stepwise.Text));
        Assert.Equal(claim.Keys, ValueClaim.Parse(claim.Text).Keys);
        Assert.DoesNotContain(' ', claim.Text);
        Assert.IsType<ClaimStep.Keep>(ClaimRules.Settle(claim, stepwise with { Stamp = "next" }));
    }

    [Theory]
    [InlineData(false, "stamp a%20b,%25 c")]
    [InlineData(true, "stamp,a%20b%2C%25,c")]
    public void Text_IsFixed(bool isCrowded, string text)
    {
        Assert.Equal(text, new ValueClaim("stamp", ["a b,%", "c"]) { IsCrowded = isCrowded }.Text);
        Assert.Equal(["a b,%", "c"], ValueClaim.Parse(text).Keys);
    }

    private static AskedKey[] Ask(string[] keys) => Array.ConvertAll(keys, key => new AskedKey(key, Answers[key]));

    private static string TextOf(ClaimStep step) => step switch
    {
        ClaimStep.Replace { Next.IsEmpty: true } => "Remove",
        ClaimStep.Replace replace => replace.Next.Text,
        ClaimStep.Found found => $"Found {string.Join(' ', found.Holders)}",
        _ => step.GetType().Name,
    };
}
