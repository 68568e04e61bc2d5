using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Client;

/// <summary>Drives whole claims against a stored claim and keys in memory. The key "new" wants the value in the transaction "mine".</summary>
public sealed class ClaimFlowTests
{
    private static readonly UniqueValue Gain = new("new", "Email", 7, "_email", "hash");
    private static readonly UniqueHolding Lacks = new(HasRule: true, Holds: false, WillHold: false, "", IsInDoubt: false);
    private static readonly UniqueHolding Holds = Lacks with { Holds = true, WillHold = true };
    private static readonly UniqueHolding Gains = Lacks with { WillHold = true, LockedBy = "old" };

    private readonly SortedDictionary<string, UniqueHolding> _keys = new(StringComparer.Ordinal);
    private readonly ClaimFlow _flow = new(() => "next");
    private string? _stored;
    private int _registry = 1;

    [Fact]
    public void Value_IsClaimed_Found_Refused_AndReleased()
    {
        Assert.Equal("AwaitBackfill Write FindRegistry", Run(_flow.Take(Gain, "mine")));
        Assert.Equal((ClaimOutcome.Claimed, "mine new"), (_flow.Outcome, _stored));

        _keys["new"] = Holds;
        var lookUp = new ClaimFlow(() => "next");
        Assert.Equal("Read Ask", Run(lookUp.Find()));
        Assert.Equal(["new"], lookUp.Holders);

        var rival = new ClaimFlow(() => "next");
        Assert.Equal("AwaitBackfill Write Read Ask", Run(rival.Take(Gain with { Key = "rival" }, "theirs")));
        Assert.Equal((ClaimOutcome.Taken, "mine new"), (rival.Outcome, _stored));

        _keys["new"] = Lacks;
        Assert.Equal("Read Ask Write", Run(new ClaimFlow(() => "next").Release(["new"])));
        Assert.Null(_stored);
    }

    [Theory]
    [InlineData(true, "Taken", "old first")]
    [InlineData(false, "Claimed", "mine new")]
    public void Take_WaitsForAnEarlierTransaction(bool commits, string outcome, string stored)
    {
        _stored = "old first";
        _keys["first"] = Gains;

        string actions = Run(_flow.Take(Gain, "mine"), Before<ClaimAction.Pause>(() => _keys["first"] = commits ? Holds : Lacks));

        Assert.StartsWith("AwaitBackfill Write Read Ask Pause Write Read Ask", actions, StringComparison.Ordinal);
        Assert.Equal((outcome, stored), (_flow.Outcome.ToString(), _stored));
    }

    [Fact]
    public void Take_ClaimChangesBeforeTheSwap_AsksAgain()
    {
        _stored = "old gone";
        _keys["rival"] = Holds;

        string actions = Run(_flow.Take(Gain, "mine"), Before<ClaimAction.Ask>(() => _stored = "theirs rival"));

        Assert.Equal("AwaitBackfill Write Read Ask Write Write Read Ask", actions);
        Assert.Equal((ClaimOutcome.Taken, "theirs rival"), (_flow.Outcome, _stored));
    }

    [Fact]
    public void Take_ClaimIsReleasedBeforeItIsRead_CreatesOne()
    {
        _stored = "old gone";

        Assert.Equal("AwaitBackfill Write Read Write FindRegistry", Run(_flow.Take(Gain, "mine"), Before<ClaimAction.Read>(() => _stored = null)));
        Assert.Equal((ClaimOutcome.Claimed, "mine new"), (_flow.Outcome, _stored));
    }

    [Fact]
    public void Take_RegistryIsReplacedMeanwhile_DoesNotCount()
    {
        Run(_flow.Take(Gain, "mine"), Before<ClaimAction.Write>(() => _registry = 2));

        Assert.Equal(ClaimOutcome.RegistryReplaced, _flow.Outcome);
    }

    [Theory]
    [InlineData(0, "Claimed", "mine new")]
    [InlineData(1, "Taken", "old,witness")]
    [InlineData(1_025, "Taken", "old,witness")]
    public void Take_WitnessesOfACrowdAreGone_AwaitsTheSharedScanAndThenScans(int holders, string outcome, string stored)
    {
        _stored = "old,witness";
        foreach (int number in Enumerable.Range(0, holders))
        {
            _keys[$"holder{number}"] = Holds;
        }

        string actions = Run(_flow.Take(Gain, "mine"));

        Assert.StartsWith("AwaitBackfill Write Read Ask AwaitSharedScan Pause Write Read Ask Scan Ask", actions, StringComparison.Ordinal);
        Assert.Equal((outcome, stored), (_flow.Outcome.ToString(), _stored));
    }

    [Fact]
    public void Find_ValueMovesWhileItsKeyIsAsked_FindsTheNewHolder()
    {
        _stored = "old gone";
        _keys["rival"] = Holds;

        Assert.Equal("Read Ask Read Ask", Run(_flow.Find(), Before<ClaimAction.Ask>(() => _stored = "theirs rival")));
        Assert.Equal(["rival"], _flow.Holders);
    }

    [Fact]
    public void Find_ClaimWithoutAHolderIsUnchanged_FindsNone()
    {
        _stored = "old gone";

        Assert.Equal("Read Ask Read", Run(_flow.Find()));
        Assert.Empty(_flow.Holders);
    }

    [Theory]
    [InlineData(null, false, "next new")]
    [InlineData("old gone", false, "next new")]
    [InlineData("old rival", true, "next rival new")]
    public void Adopt_ListsEveryHolder(string? before, bool isShared, string after)
    {
        _stored = before;
        _keys["rival"] = Holds;

        Run(_flow.Adopt(["new"]));

        Assert.Equal((isShared, after), (_flow.IsShared, _stored));
    }

    [Fact]
    public void Adopt_AnotherWriterRenewsACrowdedClaim_LeavesIt()
    {
        _stored = "old,witness";

        Assert.Equal("Write Read Ask Write Write Read", Run(_flow.Adopt(["new"]), Before<ClaimAction.Ask>(() => _stored = "theirs,witness")));
        Assert.Equal((true, "theirs,witness"), (_flow.IsShared, _stored));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("cab", "a b c")]
    [InlineData("hgfedcba", "a b c d e f g h")]
    [InlineData("ihgfedcba", "abcdefghi")]
    public void Rounds_AreInOneOrder_AndManyValuesShareOne(string hashes, string expected)
    {
        char[][] rounds = ClaimRules.Rounds(hashes, hash => new ValueName("ring", "rule", $"{hash}"));

        Assert.Equal(expected, string.Join(' ', rounds.Select(round => new string(round))));
    }

    private static Action<ClaimAction> Before<T>(Action change)
        where T : ClaimAction => action =>
        {
            if (action is T)
            {
                change();
            }
        };

    /// <returns>The names of the actions.</returns>
    private string Run(IEnumerable<ClaimAction> actions, Action<ClaimAction>? before = null)
    {
        List<string> names = [];
        foreach (ClaimAction action in actions)
        {
            Assert.True(names.Count < 100, "The flow does not end.");
            names.Add(action.GetType().Name);
            before?.Invoke(action);
            Perform(action);
        }

        return string.Join(' ', names);
    }

    private void Perform(ClaimAction action)
    {
        switch (action)
        {
            case ClaimAction.AwaitBackfill backfill:
                backfill.Registry = _registry;
                break;
            case ClaimAction.FindRegistry current:
                current.Registry = _registry;
                break;
            case ClaimAction.Read read:
                read.Claim = _stored is null ? null : ValueClaim.Parse(_stored);
                break;
            case ClaimAction.Ask ask:
                ask.Answers = Array.ConvertAll(ask.Keys, key => new AskedKey(key, _keys.GetValueOrDefault(key, Lacks)));
                break;
            case ClaimAction.Write write when _stored is null || _stored == write.Expected?.Text:
                _stored = write.Next.IsEmpty ? null : write.Next.Text;
                write.IsDone = true;
                break;
            case ClaimAction.Scan scan:
                scan.Holders = [.. _keys.Where(key => key.Value.Holds).Select(key => key.Key)];
                break;
        }
    }
}
