using Dike.Backup;
using Dike.Client;
using Dike.Node.Diagnostics;
using Dike.Node.Shards;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>Asks all partitions until one opens the <see cref="RestoreGate"/>, because this node may hold no replica of a restored ring.</summary>
internal static class RestoreWatch
{
    private const int MaxInFlight = 128;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);

    public static async Task RunAsync(RestoreGate gate, NodeParts parts, Guid clusterId, CancellationToken cancellationToken)
    {
        if (!gate.IsShut)
        {
            return;
        }

        string node = parts.Files.Identity.Name;
        DikeClient client = OwnClients.Create(parts.Options, parts.Addresses.Find(node), () => clusterId, MaxInFlight);
        await using (client.ConfigureAwait(false))
        {
            var tools = ToolChannel.Of(client.Admin);
            var calls = new BackupCalls(tools, "The wait for a restore", tools.NewId(), cancellationToken) { Timeout = RequestTimeout };
            while (gate.IsShut)
            {
                RoutingTable table = parts.Routes();
                bool[] empty = await tools.ForEachAsync(RingPartition.AllOf(table.Rings), at => IsUnusedAsync(gate, calls, at)).ConfigureAwait(false);
                if (table.Version > 0 && !empty.Contains(false) && gate is { IsShut: true, Finding: null })
                {
                    gate.NoteEmptyCluster();
                    BackupLog.Waiting(parts.Logger, node, RestoreGate.Reason);
                }

                await Task.Delay(PollPause, tools.Time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static async Task<bool> IsUnusedAsync(RestoreGate gate, BackupCalls calls, RingPartition at)
    {
        try
        {
            gate.Note(await calls.StatusAsync(at, BackupAction.Inspect).ConfigureAwait(false));
            return gate.IsShut;
        }
        catch (DikeException)
        {
            // A partition that does not answer may hold data.
            return false;
        }
    }
}
