using Dike.Storage;

namespace Dike.Testing.Tests.Compliance;

/// <summary>The suite must catch a store that breaks a promise, name the promise, and pass one that keeps them all.</summary>
public sealed class LogStoreComplianceTests
{
    private BrokenLogStore? _store;

    public static TheoryData<string> Cases => [.. LogStoreCompliance.Cases.Select(one => one.Name)];

    /// <summary>What the faults below are planted in has none of its own.</summary>
    [Theory]
    [MemberData(nameof(Cases))]
    public Task RunAsync_StoreWithoutAFault_Passes(string name) => Find(name).RunAsync(() => Open(StoreFault.None));

    [Theory]
    [InlineData(StoreFault.LosesARecord, "Append_ManyGroups_RecoversExactlyInOrder", "of 200 records (found 199) number 101 is")]
    [InlineData(StoreFault.SwapsTwoRecords, "Append_ManyGroups_RecoversExactlyInOrder", "number 100 is")]
    [InlineData(StoreFault.GivesARecordTwice, "Append_ManyGroups_RecoversExactlyInOrder", "found 201")]
    [InlineData(StoreFault.CutsPayloads, "Append_PayloadsOfManySizes_RecoversExactly", "of 14 records (found 14) number 14 is")]
    [InlineData(StoreFault.ReportsBeforeTheSync, "Abandon_AfterReport_KeepsEverythingReportedAndAPrefixOnly", "30 records were reported as synced, 0 came back")]
    [InlineData(StoreFault.ReportsBeforeTheSync, "Append_TenThousandUpdatesInParallelWithReads_ThenABulkDelete", "of 10000 records (found 0) number 1 is none")]
    [InlineData(StoreFault.ReportsOutOfOrder, "Append_Positions_GrowAndAreReportedInOrder", "positions reported")]
    [InlineData(StoreFault.LosesWhatIsQueuedAtTheStop, "DisposeAsync_Queued_IsWrittenAndReported", "the last position is 50, the last report 0")]
    [InlineData(StoreFault.ForgetsEntriesThatACheckpointLeaves, "Append_CheckpointsForLong_GivesBackTheSameState", "contradict each other")]
    [InlineData(StoreFault.LosesARecord, "Append_CheckpointsForLong_GivesBackTheSameState", "contradict each other")]
    [InlineData(StoreFault.ForgetsCheckpoints, "Append_Checkpoint_IsGivenBackWithWhatFollowsIt", "of 2 records")]
    [InlineData(StoreFault.CountsPositionsAnew, "Append_AfterReopen_ContinuesBehindEverythingHandedOut", "position 1 was handed out after position 3")]
    [InlineData(StoreFault.IsAlwaysShortOfSpace, "Shortage_DiskHasSpace_IsNull", "it says: no space")]
    [InlineData(StoreFault.ReadsPastTheEnd, "Read_EntriesOfALog_GivesTheLastWordOnEachSlot", "expected none")]
    [InlineData(StoreFault.ForgetsTombstones, "Append_Reset_StartsTheGroupOver", "groups after start 2")]
    [InlineData(StoreFault.IsUsableAtOnce, "Append_BeforeStart_Throws", "the second Recover does not throw InvalidOperationException")]
    public async Task RunAsync_BrokenStore_SaysWhatWasPromisedAndWhatHappened(StoreFault fault, string name, string happened)
    {
        ComplianceCase<ILogStore> broken = Find(name);

        ComplianceException error = await Assert.ThrowsAsync<ComplianceException>(() => broken.RunAsync(() => Open(fault)));

        Assert.Equal((name, broken.Promise), (error.Case, error.Promise));
        Assert.StartsWith($"{name}: {broken.Promise}. Instead: ", error.Message, StringComparison.Ordinal);
        Assert.Contains(happened, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task AnotherNode_StoreThatRefusesIt_Passes() => LogStoreCompliance.AnotherNode(() => throw new IOException("another node's")).RunAsync(() => Open(StoreFault.None));

    [Fact]
    public async Task AnotherNode_StoreThatDoesNotCare_IsCaught()
    {
        ComplianceException error = await Assert.ThrowsAsync<ComplianceException>(() => LogStoreCompliance.AnotherNode(() => Open(StoreFault.None)).RunAsync(() => Open(StoreFault.None)));

        Assert.Contains("the opening by another node does not throw IOException", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task FailedWrite_StoreThatStops_Passes() => LogStoreCompliance.FailedWrite(() => _store!.FailNextWrite()).RunAsync(() => Open(StoreFault.None));

    [Fact]
    public async Task FailedWrite_StoreThatGoesOn_IsCaught()
    {
        ComplianceException error = await Assert.ThrowsAsync<ComplianceException>(
            () => LogStoreCompliance.FailedWrite(() => _store!.FailNextWrite()).RunAsync(() => Open(StoreFault.GoesOnAfterAFailure)));

        Assert.Contains("Append after the failure does not throw IOException", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task FailedWrite_DiskThatNeverFails_IsCaught()
    {
        ComplianceException error = await Assert.ThrowsAsync<ComplianceException>(() => LogStoreCompliance.FailedWrite(() => { }).RunAsync(() => Open(StoreFault.None)));

        Assert.Contains("were reported as synced", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_StoreThrows_ThatIsWhatHappened()
    {
        ComplianceException error = await Assert.ThrowsAsync<ComplianceException>(() => LogStoreCompliance.Cases[0].RunAsync(() => throw new FormatException("no such place")));

        Assert.EndsWith("Instead: FormatException: no such place", error.Message, StringComparison.Ordinal);
    }

    private static ComplianceCase<ILogStore> Find(string name) => LogStoreCompliance.Cases.Single(one => one.Name == name);

    private BrokenLogStore Open(StoreFault fault) => _store = _store?.Reopen() ?? new BrokenLogStore(fault, new MemoryLogStore());
}
