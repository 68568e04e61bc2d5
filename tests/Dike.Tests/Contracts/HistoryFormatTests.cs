using Dike.Workflows;

namespace Dike.Tests.Contracts;

/// <summary>The stored bytes of workflow history 2.</summary>
public sealed class HistoryFormatTests
{
    private const string Rules = "02 01 00 00";
    private const string Stamp = "01 01000000 0100000000000000 01000000 02000000 01000000 0100000070 01";
    private const string FailureCode = "01 0100000063";
    private const string Head = "0100000061 0000000000000000 0500000000000000 0600000000000000 0700000000000000 00 00 ff 00 00 01000000";
    private const string Update = "0100000075 0000000000000000 0000000000000000 00 01 0800000000000000 000000 00 01 0900000000000000";

    [Fact]
    public void StampDigestAndUpdate_HaveTheGoldenBytes()
    {
        var history = new WorkflowHistory
        {
            Stamp = new CodeStamp([1], [2], [("p", true)]),
            FailureCode = "c",
            Phase = WorkflowPhase.Running,
            Pin = "a",
            Seed = 5,
            StartedAt = 6,
            ChangedAt = 7,
        };
        history.Steps.Add(new StoredStep("u") { IsAwaited = true, DueAt = 8, Digest = [9] });
        byte[] golden = Convert.FromHexString(string.Concat($"{Rules} {Stamp} {FailureCode} 01 {Head} {Update}".Split(' ')));

        Assert.Equal(golden, HistoryCodec.Write(history).ToArray());
        Assert.Equal(golden, HistoryCodec.Write(HistoryCodec.Read([.. golden])).ToArray());
    }
}
