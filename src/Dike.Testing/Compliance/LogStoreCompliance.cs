using System.Collections.Immutable;
using Dike.Storage;
using Dike.Testing.Compliance;

namespace Dike.Testing;

/// <summary>
/// What every <see cref="ILogStore"/> must do, as cases that run in any test framework. Whoever writes a store runs all of <see cref="Cases"/> on it, <see cref="AnotherNode"/>, and
/// <see cref="FailedWrite"/> with a way to make its disk fail. <see cref="ILogStore.Abandon"/> stands for the crash of a process.
/// </summary>
public static class LogStoreCompliance
{
    /// <summary>The cases. Each needs a place of its own.</summary>
    public static ImmutableArray<ComplianceCase<ILogStore>> Cases { get; } =
    [
        LogBench.Case("Recover_EmptyStore_GivesNothing", "a new store has no records and starts at position 0", LogStoreCases.EmptyAsync),
        LogBench.Case("Append_ManyGroups_RecoversExactlyInOrder", "what was appended comes back whole and in order", LogStoreCases.ManyGroupsAsync),
        LogBench.Case("Append_PayloadsOfManySizes_RecoversExactly", "payloads of any size come back byte for byte", LogStoreCases.ManySizesAsync),
        LogBench.Case("Append_EveryKindOfWrite_RecoversExactly", "every kind of record comes back as it was", LogStoreCases.EveryKindAsync),
        LogBench.Case("Append_Checkpoint_IsGivenBackWithWhatFollowsIt", "a store may forget what a checkpoint stands for, but never the checkpoint", LogStoreCases.CheckpointAsync),
        LogBench.Case("Append_CheckpointsForLong_GivesBackTheSameState", "what is given back says the same as all that was ever appended, whatever checkpoints made unnecessary", CheckpointCases.RunAsync),
        LogBench.Case("Read_EntriesOfALog_GivesTheLastWordOnEachSlot", "entries are read back as the log has them, whatever was written over or moved", CheckpointCases.ReadAsync),
        LogBench.Case("Append_Positions_GrowAndAreReportedInOrder", "positions grow, and are reported in their order through the last", LogStoreCases.PositionsAsync),
        LogBench.Case("Append_AfterReopen_ContinuesBehindEverythingHandedOut", "no position is handed out twice, not even that of a record which a crash has lost", LogStoreCases.AfterReopenAsync),
        LogBench.Case("Append_NoRecords_ReturnsTheLastPosition", "an append without records returns the last position", LogStoreCases.NoRecordsAsync),
        LogBench.Case("Append_BeforeStart_Throws", "a store refuses to be used before Recover and Start, which are called once each", LogStoreCases.BeforeStartAsync),
        LogBench.Case("Abandon_AfterReport_KeepsEverythingReportedAndAPrefixOnly", "a crash loses nothing that was reported as synced, and of the rest only an end", LogStoreCases.CrashAsync),
        LogBench.Case("Abandon_Append_ThrowsObjectDisposed", "an abandoned store takes nothing more, and may be disposed of", LogStoreCases.AppendAfterCrashAsync),
        LogBench.Case("DisposeAsync_Queued_IsWrittenAndReported", "a planned stop writes and reports what is queued", LogStoreCases.DisposeAsync),
        LogBench.Case("Shortage_DiskHasSpace_IsNull", "a store that has space takes commands", LogStoreCases.SpaceAsync),
        LogBench.Case("Append_TenThousandUpdatesInParallelWithReads_ThenABulkDelete", "under load every caller finds its record synced, a crash loses none of them, and what is deleted stays deleted", LoadCase.RunAsync),
        LogBench.Case("Append_Reset_StartsTheGroupOver", "nothing of a deleted replica outlives its reset record", ResetCase.RunAsync),
    ];

    /// <summary>The case of a wrong directory: a node that started with another one's log would vote as if it had promised nothing.</summary>
    /// <param name="openAsAnother">Opens the store in the same place for a node with another name, cluster or incarnation; called when nobody has it open.</param>
    /// <returns>The case.</returns>
    public static ComplianceCase<ILogStore> AnotherNode(Func<ILogStore> openAsAnother)
    {
        ArgumentNullException.ThrowIfNull(openAsAnother);
        return LogBench.Case(
            "Open_AnotherNode_IsRefused", "a store refuses the log of another node, and leaves it as it is", bench => LogStoreCases.AnotherNodeAsync(bench, openAsAnother));
    }

    /// <summary>The case of a disk that fails: the store reports that once, takes nothing more, and keeps what it had reported.</summary>
    /// <param name="breakDisk">
    /// Called while the store runs. From then on a write must fail, at once or after some of up to 64 MiB. What is opened afterwards must be readable again.
    /// </param>
    /// <returns>The case.</returns>
    public static ComplianceCase<ILogStore> FailedWrite(Action breakDisk)
    {
        ArgumentNullException.ThrowIfNull(breakDisk);
        return LogBench.Case(
            "Append_DiskFails_ReportsOnceAndTakesNothingMore",
            "after a failed write the store says so once, takes and reports nothing more, and keeps what it had reported",
            bench => LogStoreCases.FailedWriteAsync(bench, breakDisk));
    }
}
