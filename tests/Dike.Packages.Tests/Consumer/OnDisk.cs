using Dike;
using Dike.Node;

namespace OnDisk;

/// <summary>The program exits with 10 plus the number of its successful starts.</summary>
[StateMachine]
internal sealed partial class Starts
{
    private int _count;

    [Command]
    public int Add() => ++_count;
}

internal static class Program
{
    private static async Task<int> Main()
    {
        var options = new DikeNodeOptions { Node = { Name = "dike-0", Listen = "127.0.0.1:0", DataDirectory = Path.GetFullPath("data") } };
        options.Client.Timeout = TimeSpan.FromMinutes(1);
        options.StateMachines.Add<Starts>();
        try
        {
            DikeNode node = await DikeNode.StartAsync(options.UseRocksDb()).ConfigureAwait(false);
            await using (node.ConfigureAwait(false))
            {
                await node.Client.Admin.CreateRingAsync("Starts", partitions: 1, replicas: 1).ConfigureAwait(false);
                return 10 + await node.Client.Starts("key").AddAsync().ConfigureAwait(false);
            }
        }
        catch (DikeStorageException error)
        {
            Console.WriteLine(error.Message);
            return 1;
        }
    }
}
