using System.IO.Hashing;
using Dike.Node.Identity;
using Dike.Node.Persistence;
using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;
using Dike.Storage.Tests.Faults;

namespace Dike.Node.Tests.Running;

/// <summary>
/// Damage to the files that only a node has which has run for long: packs, and segments that are used again. Each of three nodes in turn suffers one of the damages in which these differ from
/// other files; the others make it good, and no caller gets a wrong answer.
/// </summary>
public sealed class AgedFileDamageTests
{
    private const int SegmentBytes = 16 * BlockFormat.BlockBytes;

    [SlowFact]
    public Task Start_PackIsDamaged_EndsInRepair() => TryAsync(
        static cluster => Task.CompletedTask,
        static (directory, node) =>
        {
            // One more snapshot, of no group that runs, has all of them packed.
            SnapshotFiles snapshots = SnapshotFiles.Open(directory);
            snapshots.MaxLoose = 0;
            byte[] content = new byte[100];
            snapshots.Save(new GroupId(99), new SnapshotInfo(new Slot(1), ConfigurationId.First, [new Member(new ReplicaId(1), 1, "one", 1)], content.Length, XxHash128.HashToUInt128(content)), [content]);
            string pack = Assert.Single(System.IO.Directory.GetFiles(Path.Combine(directory.Location, "snapshots")));
            Assert.EndsWith(".pack", pack, StringComparison.Ordinal);
            byte[] whole = File.ReadAllBytes(pack);
            File.Delete(pack);
            if (node > 0)
            {
                // The contents are lost, or the table; on the first node all of it.
                whole.AsSpan(node == 1 ? 0 : whole.Length - (2 * BlockFormat.BlockBytes), BlockFormat.BlockBytes).Clear();
                File.WriteAllBytes(pack, whole);
            }
        });

    /// <summary>What a lost write leaves in such a file is no zeros, but a whole block of the same journal from an earlier use.</summary>
    [Fact]
    public Task Start_SegmentThatIsUsedAgainHasOldBlocks_EndsInRepair()
    {
        Tier.FullOnly();
        byte[][] old = new byte[3][];
        return TryAsync(
            cluster =>
            {
                for (int node = 0; node < old.Length; node++)
                {
                    old[node] = DamagedCluster.ReadShared(PathOf(cluster.DirectoryOf(node), 1));
                }

                return Task.CompletedTask;
            },
            (directory, node) =>
            {
                long number = UsedSegments(directory)[^2];
                Assert.False(File.Exists(PathOf(directory.Location, 1)), $"the first file is still there at segment {number}");
                byte[] whole = File.ReadAllBytes(PathOf(directory.Location, number));

                // The first batch, the second, or all of them are as they were.
                int from = (node == 1 ? 2 : 1) * BlockFormat.BlockBytes;
                old[node].AsSpan(from, node == 2 ? SegmentBytes - from : BlockFormat.BlockBytes).CopyTo(whole.AsSpan(from));
                File.WriteAllBytes(PathOf(directory.Location, number), whole);
            });
    }

    private static long[] UsedSegments(DataDirectory directory) => [.. NodeSurvey.Run(directory, new SurveyOptions()).Segments.Where(segment => segment.UsedBlocks > 0).Select(segment => segment.Number)];

    /// <summary>A journal that has just been trimmed has no segment but the one that it writes.</summary>
    private static bool HasFullSegment(string location)
    {
        using DataDirectory directory = DataDirectory.Open(location);
        return UsedSegments(directory).Length > 1;
    }

    private static string PathOf(string directory, long segment) => Path.Combine(directory, "journal", $"{segment:D10}.segment");

    private static async Task TryAsync(Func<TestCluster, Task> look, Action<DataDirectory, int> damage)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, static (_, options) =>
        {
            options.SnapshotEverySlots = DamagedCluster.Adds;
            options.OpenStore = static (directory, identity, logger) =>
            {
                WriteAheadLog journal = WriteAheadLog.Open(directory, identity, new WriteAheadLogOptions { SegmentBytes = SegmentBytes, TargetBytes = 4 * SegmentBytes }, logger);
                return new NodeStore(journal, journal.Abandon);
            };
        });
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await cluster.RequireEqualReplicasAsync("the start");
        await look(cluster);
        long sum = 0;
        while (Enumerable.Range(0, 3).Any(node => File.Exists(PathOf(cluster.DirectoryOf(node), 1))) || sum < 200)
        {
            Assert.InRange(sum, 0, 20_000);
            await DamagedCluster.AddAsync(cluster, sum);
            sum += DamagedCluster.Adds;
        }

        for (int node = 0; node < 3; node++)
        {
            await cluster.StopNodeAsync(node);
            while (!HasFullSegment(cluster.DirectoryOf(node)))
            {
                Assert.InRange(sum, 0, 20_000);
                await cluster.StartAllAsync();
                await DamagedCluster.AddAsync(cluster, sum);
                sum += DamagedCluster.Adds;
                await cluster.RequireEqualReplicasAsync($"more of a journal on node {node}");
                await cluster.StopNodeAsync(node);
            }

            using (DataDirectory directory = DataDirectory.Open(cluster.DirectoryOf(node)))
            {
                damage(directory, node);
            }

            await cluster.StartAllAsync();
            Assert.Equal(1, cluster.Logs[node].Count(DamagedCluster.IsSetAside) + cluster.Logs[node].Count(DamagedCluster.IsSalvaged));
            await DamagedCluster.AddAsync(cluster, sum);
            sum += DamagedCluster.Adds;
            await Eventually.GetAsync(
                () => cluster.Client.Admin.GetStatusAsync(),
                nodes => nodes.All(one => one.Groups.Count(group => group.Role is GroupRole.Leader or GroupRole.Follower) == 2),
                $"the votes of node {node}");
            await cluster.RequireEqualReplicasAsync($"the damage on node {node}");
        }

        Tried.Damages(3);
    }
}
