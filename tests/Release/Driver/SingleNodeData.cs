using System.IO.Compression;
using Dike.Node;

namespace Dike.Release;

/// <summary>Writes the data directory of a node without seeds. Each partition has a snapshot, a log tail and pending timers.</summary>
internal static class SingleNodeData
{
    public const int Partitions = 4;
    public const int Deposits = 140;
    public const int TimerAmount = 1_000;

    public static IEnumerable<string> Keys => Enumerable.Range(0, 32).Select(number => $"key-{number}");

    public static async Task WriteAsync(string directory, string archive)
    {
        using var log = new ProblemLog(Console.Error.WriteLine);
        DikeNodeOptions options = NodeHost.Options(
            Path.Combine(directory, ProcessCluster.NameOf(0)), DikeListener.Bind("127.0.0.1:0"), [], log, NodeSetup.KeepsLogTail);
        await using (DikeNode node = await DikeNode.StartAsync(options))
        {
            await node.Client.Admin.CreateRingAsync("Account", Partitions, replicas: 1);
            foreach (IAccount account in Keys.Select(key => node.Client.Account(key)))
            {
                await account.DepositLaterAsync(TimerAmount, TimeSpan.FromDays(1));
                for (int deposit = 0; deposit < Deposits; deposit++)
                {
                    await account.DepositAsync(1, "caller");
                }
            }

            await Expect.EventuallyAsync(
                async () => (await node.Client.Admin.GetStatusAsync())[0].Groups.Count(HasSnapshotAndTail) == Partitions, "snapshots");
        }

        await ZipFile.CreateFromDirectoryAsync(directory, archive, CompressionLevel.SmallestSize, includeBaseDirectory: false);
    }

    private static bool HasSnapshotAndTail(GroupStatus group) => group.Snapshot > 0 && group.Applied > group.Snapshot;
}
