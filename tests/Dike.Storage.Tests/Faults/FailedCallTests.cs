using Dike.Paxos;
using Dike.Storage.Files;
using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Faults;

/// <summary>One call to the disk fails, once, whichever it is: the node's files go on correctly or end with that reason, and the next start finds everything that was reported as synced.</summary>
public sealed class FailedCallTests
{
    private const int Rounds = 24;
    private static readonly GroupId Group = new(7);

    /// <summary>Everything in one thread, so that the same call has the same number in every run; and a target that lets several segments go at once.</summary>
    private static readonly WriteAheadLogOptions Options = JournalOnFaultyDisk.Options with
    {
        SegmentBytes = 8 * BlockFormat.BlockBytes,
        TargetBytes = 3 * 8 * BlockFormat.BlockBytes,
        PreparesAtOnce = true,
    };

    /// <param name="isDone">Whether the call that fails has its effect all the same.</param>
    /// <param name="isForSpace">Whether it fails as on a full disk, after which the node goes on where it can.</param>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Run_AnyOneCallFails_GoesOnOrEndsWithThatReasonAndKeepsWhatWasReported(bool isDone, bool isForSpace)
    {
        int calls = 0;
        int ended = 0;
        for (bool isHit = true; isHit;)
        {
            FaultyFileSystem disk = new();
            calls += Tried.Stride;
            disk.FailCall(calls, isDone, isForSpace);
            var node = new Node();

            // Started twice, so that what a start reads fails, too.
            ended += await node.RunAsync(disk) && await node.RunAsync(disk) ? 0 : Tried.Stride;
            isHit = disk.Calls >= calls;

            disk.FailCall(0, isDone);
            foreach (FaultyFileSystem left in new[] { disk.AfterCrash(), disk })
            {
                await node.CheckAsync(left, $"call {calls} fails, behind {string.Join("; ", disk.Operations.Take(calls).TakeLast(3))}");
            }
        }

        Tried.FailedCalls((calls / Tried.Stride) - 1);
        Assert.InRange(calls, 200, 3000);

        // A full disk ends it only at its start, or where a batch or a sync is hit. Any other failure does, but for one at the very end or in tidying up.
        // The lower tiers only estimate that share, from a sample.
        Assert.InRange(ended, isForSpace ? 50 : calls * Tier.Pick(quick: 8, full: 9) / 10, isForSpace ? calls - 50 : calls);
    }

    /// <summary>A node's files: a journal, a document and snapshots, and what was said to be in them.</summary>
    private sealed class Node
    {
        private readonly WrittenGroups _groups = new();
        private int _round;
        private byte _noted;
        private byte _noting;
        private int _saved;

        /// <returns>Whether the journal works to the end.</returns>
        public async Task<bool> RunAsync(FaultyFileSystem disk)
        {
            JournalOnFaultyDisk? journal = null;
            try
            {
                journal = JournalOnFaultyDisk.Start(disk, Options);
                SnapshotFiles snapshots = SnapshotFiles.Open(journal.Directory);
                for (int until = _round + Rounds; _round < until; _round++)
                {
                    await _groups.TurnAsync(journal, _round);
                    if (_round % 8 == 0)
                    {
                        Note(journal.Directory);
                        Save(snapshots);
                    }
                }

                return true;
            }
            catch (IOException error)
            {
                Assert.Contains("Planned fault", error.ToString(), StringComparison.Ordinal);
                return false;
            }
            finally
            {
                if (journal is not null)
                {
                    await journal.DisposeAsync();
                }
            }
        }

        public async Task CheckAsync(FaultyFileSystem disk, string when)
        {
            _groups.AssertRecovered(JournalOnFaultyDisk.Recover(disk), when);
            var later = new WrittenGroups();
            await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, Options);
            byte noted = journal.Directory.ReadDocument("notes")?[0] ?? 0;
            Assert.True(noted == _noted || noted == _noting, $"{noted} was noted instead of {_noted} or {_noting}; {when}");
            if (_saved > 0)
            {
                (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = Sample(_saved);
                Assert.True(SnapshotFiles.Open(journal.Directory).Read(Group, info.Slot, info.ContentHash, out _).Count == blocks.Length, $"snapshot {_saved} is not there; {when}");
            }

            later.Restart(journal.Recovered);
            for (int round = 0; round < 10; round++)
            {
                await later.TurnAsync(journal, round);
            }
        }

        private static (SnapshotInfo Info, ReadOnlyMemory<byte>[] Blocks) Sample(int slot) => SnapshotSample.Make(slot, 5000, 4096);

        private void Note(DataDirectory directory)
        {
            _noting++;
            if (Try(() => directory.WriteDocument("notes", [_noting])))
            {
                _noted = _noting;
            }
        }

        private void Save(SnapshotFiles snapshots)
        {
            (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = Sample(_round + 1);
            if (Try(() => snapshots.Save(Group, info, blocks)))
            {
                _saved = _round + 1;
            }
        }

        /// <summary>Does what a node tries again if there is no space for it. Any other failure ends the node.</summary>
        private static bool Try(Action write)
        {
            try
            {
                write();
                return true;
            }
            catch (DiskFullException error)
            {
                Assert.Contains("Planned fault", error.Message, StringComparison.Ordinal);
                return false;
            }
        }
    }
}
