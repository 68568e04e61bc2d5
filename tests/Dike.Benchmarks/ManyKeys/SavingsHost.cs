using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Dike.Node;

namespace Dike.Benchmarks.ManyKeys;

/// <summary>A node process with default settings. It answers each line of its input with the size of its live heap.</summary>
internal static class SavingsHost
{
    private const string Verb = "savings-host";

    public static Command Make()
    {
        (Argument<bool> rocksDb, Argument<string> root, Argument<int> index) = (new("rocksdb"), new("root"), new("index"));
        Argument<string[]> seeds = new("seeds");
        var command = new Command(Verb) { rocksDb, root, index, seeds };
        command.Hidden = true;
        command.SetAction((parsed, _) =>
            RunAsync(parsed.GetValue(rocksDb), parsed.GetRequiredValue(root), parsed.GetValue(index), parsed.GetRequiredValue(seeds)));
        return command;
    }

    public static Process Start(bool rocksDb, string root, int index, string[] seeds) => Process.Start(
        new ProcessStartInfo("dotnet", [typeof(SavingsHost).Assembly.Location, Verb, $"{rocksDb}", root, $"{index}", .. seeds])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    public static void Kill(Process[] nodes)
    {
        foreach (Process node in nodes)
        {
            node.Kill();
            node.WaitForExit();
            node.Dispose();
        }
    }

    public static async Task<long> HeapBytesAsync(Process node)
    {
        await node.StandardInput.WriteLineAsync();
        return long.Parse(await node.StandardOutput.ReadLineAsync() ?? throw new BenchmarkException("A node ended."), CultureInfo.InvariantCulture);
    }

    private static async Task RunAsync(bool rocksDb, string root, int index, string[] seeds)
    {
        var options = new DikeNodeOptions { Node = { Name = $"n{index}", Listen = seeds[index], DataDirectory = Path.Combine(root, $"{index}") } };
        Array.ForEach(seeds, options.Cluster.Seeds.Add);
        options.StateMachines.Add<Savings>().Add<Outbox.Payer>();
        options.StateMachines.Add<Events.Publisher>().AddConsumer<Events.Publisher, Events.Projection>("projection");
        options.StateMachines.Add<Indexes.Ranked>().Add<Indexes.Unranked>();
        if (!rocksDb)
        {
            // The benchmarks create their rings themselves, so these do not get the limit of AddRing.
            options.Limits.MaxIdempotencyBytes = 1 << 30;
        }

        options.StateMachines.Add<Workflows.FlowChain>().Add<Workflows.HandChain>().Add<Workflows.Sleeper>();
        await using DikeNode node = await DikeNode.StartAsync(rocksDb ? options.UseRocksDb() : options);
        while (await Task.Factory.StartNew(Console.ReadLine, default, TaskCreationOptions.LongRunning, TaskScheduler.Default) is not null)
        {
            await Console.Out.WriteLineAsync($"{GC.GetTotalMemory(forceFullCollection: true)}");
        }
    }
}
