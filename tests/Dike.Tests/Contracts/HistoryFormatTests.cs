using Dike.Workflows;

namespace Dike.Tests.Contracts;

/// <summary>The stored bytes of workflow histories 2 and 3.</summary>
public sealed class HistoryFormatTests
{
    private const string Rules = "02 01 00 00";
    private const string RulesOfLevel8 = "03 0000000000000000 0400000000000000 00 00 00 00";
    private const string Stamp = "01 01000000 0100000000000000 01000000 02000000 01000000 0100000070 01";
    private const string FailureCode = "01 0100000063";
    private const string Head = "0100000061 0000000000000000 0500000000000000 0600000000000000 0700000000000000 00 00 ff 00 00 01000000";
    private const string Update = "0100000075 0000000000000000 0000000000000000 00 01 0800000000000000 000000 00 01 0900000000000000";

    [Fact]
    public void StampDigestAndUpdate_HaveTheGoldenBytes()
    {
        WorkflowHistory history = Running();
        history.Stamp = new CodeStamp([1], [2], [("p", true)]);
        history.FailureCode = "c";

        AssertBytes($"{Rules} {Stamp} {FailureCode} 01 {Head} {Update}", history);
    }

    [Fact]
    public void StartingSignalAndMissingInput_HaveTheGoldenBytes()
    {
        const string Starts = "03 01000000 0100000069 01000000 01000000";
        const string Signals = "0800000000000000 ffffffff 0100000073 00000000 01 0900000000000000 ffffffff 0100000073 01000000 01";
        WorkflowHistory history = RunningAtLevel8();
        history.MissingInputs.Add("i");
        history.Events.AddRange([new(8, -1, "s", 0, IsUnread: true), new(9, -1, "s", 1, IsUnread: true) { Input = 1 }]);

        byte[] golden = AssertBytes($"{Starts} {RulesOfLevel8} 01 {Head} {Update} {Signals}", history);
        Assert.Equal(8, HistoryCodec.LevelOf([.. golden]));
    }

    [Fact]
    public void RefusalAndExtraSteps_HaveTheGoldenBytes()
    {
        const string RefusalsAndStarts = "04 e8030000 01000000 00000000 02 0100000078 00000000 00000000";
        const string Rollback = "0800000000000000 ffffffff 070000007265667573616c 01000000 00";
        WorkflowHistory history = RunningAtLevel8();
        history.ExtraSteps = 1_000;
        history.Events.Add(new StoredRefusal(RefusalKind.Rollback, "x").ToEvent(8, 1));

        byte[] golden = AssertBytes($"{RefusalsAndStarts} {RulesOfLevel8} 01 {Head} {Update} {Rollback}", history);
        Assert.Equal(8, HistoryCodec.LevelOf([.. golden]));
    }

    [Fact]
    public void RulesOfOwnRefusals_NeedLevel9()
    {
        WorkflowHistory history = RunningAtLevel8();
        history.AdoptOwnRefusals();

        byte[] golden = AssertBytes($"02 04 {RulesOfLevel8[2..]} 01 {Head} {Update}", history);
        Assert.Equal(9, HistoryCodec.LevelOf([.. golden]));
        history.Events.Add(new StoredRefusal(RefusalKind.Rollback, "x").ToEvent(8, 1));
        Assert.Equal(9, HistoryCodec.LevelOf(HistoryCodec.Write(history)));
    }

    [Fact]
    public void Status_PrintsWhatItWaitsFor()
    {
        var status = new WorkflowStatus(WorkflowPhase.Running, null, ["delay", "effect Ship"], null, false, "a", null, null);

        Assert.StartsWith("WorkflowStatus { Phase = Running, Progress = , WaitsFor = [delay, effect Ship], ", $"{status}", StringComparison.Ordinal);
    }

    private static WorkflowHistory Running()
    {
        var history = new WorkflowHistory { Phase = WorkflowPhase.Running, Pin = "a", Seed = 5, StartedAt = 6, ChangedAt = 7 };
        history.Steps.Add(new StoredStep("u") { IsAwaited = true, DueAt = 8, Digest = [9] });
        return history;
    }

    private static WorkflowHistory RunningAtLevel8()
    {
        WorkflowHistory history = Running();
        history.Rules = WorkflowRules.YieldingLosers;
        history.Secret = new IdSecret(4);
        return history;
    }

    /// <summary>The history has these bytes, also after it was read from them.</summary>
    private static byte[] AssertBytes(string hex, WorkflowHistory history)
    {
        byte[] golden = Convert.FromHexString(string.Concat(hex.Split(' ')));
        Assert.Equal(golden, HistoryCodec.Write(history).ToArray());
        Assert.Equal(golden, HistoryCodec.Write(HistoryCodec.Read([.. golden])).ToArray());
        return golden;
    }
}
