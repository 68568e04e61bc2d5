using System.Diagnostics;
using System.Globalization;
using Dike.Benchmarks.Cluster;
using Dike.Benchmarks.Control;
using Dike.Benchmarks.Figures;
using Dike.Benchmarks.OneNode;

namespace Dike.Benchmarks.Space;

/// <summary>Both parts of the verb, each with a node of its own: many commands to few keys of one group, and a few commands to each of many groups.</summary>
internal sealed class SpaceRun(SpaceOptions options, Report report)
{
    private const double Mebibyte = 1 << 20;

    // The goal: no more than this and three times the snapshot.
    private const double FreeMib = 64;
    private const int MostPartitions = 4096;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Measures, and leaves neither processes nor data behind, however it ends.</summary>
    /// <exception cref="BenchmarkException">The node has ended.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-space-");
        try
        {
            await using var processes = new ProcessSet(options.Limit);
            await MeasureAsync(processes, "commands", options.Commands, Path.Combine(directory.FullName, "one"), SendToFewAsync, cancellationToken);
            if (options.Groups > 0)
            {
                await MeasureAsync(processes, "groups", options.Groups, Path.Combine(directory.FullName, "many"), SendToManyAsync, cancellationToken);
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }

        report.Close();
    }

    private async Task MeasureAsync(
        ProcessSet processes, string name, int size, string directory, Func<LoneNode, CancellationToken, Task<long>> send, CancellationToken cancellationToken)
    {
        LoneNode node = await LoneNode.StartAsync(processes, ChildVerbs.Node, directory, cancellationToken);
        long start = Stopwatch.GetTimestamp();
        Task<long> sending = send(node, cancellationToken);
        long most = 0;
        using var timer = new PeriodicTimer(Pause);
        do
        {
            most = Math.Max(most, DiskUse.Of(directory).Bytes);
        }
        while (await Task.WhenAny(sending, timer.WaitForNextTickAsync(CancellationToken.None).AsTask()) != sending);

        long commands = await sending;
        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        DiskUse last = DiskUse.Of(directory);
        DiskUse use = last;
        using var rest = new PeriodicTimer(Pause);
        for (DiskUse? before = null; use != before && await rest.WaitForNextTickAsync(cancellationToken);)
        {
            most = Math.Max(most, use.Bytes);
            (before, use) = (use, DiskUse.Of(directory));
        }

        await node.DisposeAsync();
        double snapshots = DiskUse.NewestSnapshots(directory) / Mebibyte;
        var runs = new RunSet(name, size);
        runs.Add(new OrderedDictionary<string, double>
        {
            ["disk_mib"] = use.Bytes / Mebibyte,
            ["last_disk_mib"] = last.Bytes / Mebibyte,
            ["most_disk_mib"] = most / Mebibyte,
            ["rest_s"] = Stopwatch.GetElapsedTime(start).TotalSeconds - seconds,
            ["journal_mib"] = use.JournalBytes / Mebibyte,
            ["snapshot_mib"] = snapshots,
            ["goal_mib"] = FreeMib + (3 * snapshots),
            ["files"] = use.Files,
            ["commands_s"] = commands / seconds,
        });
        foreach (Figure figure in runs.Figures())
        {
            report.Add(figure);
        }
    }

    private async Task<long> SendToFewAsync(LoneNode node, CancellationToken cancellationToken)
    {
        await node.CreateRingAsync(nameof(Register), cancellationToken);
        await node.PutAsync(options.Commands, new KeyRange(options.Keys, options.Payload), cancellationToken);
        return options.Commands;
    }

    private async Task<long> SendToManyAsync(LoneNode node, CancellationToken cancellationToken)
    {
        // A ring has a limited number of partitions; several rings have as many as it takes.
        var rings = new List<DikeCallOptions>();
        for (int left = options.Groups; left > 0; left -= MostPartitions)
        {
            string ring = string.Create(CultureInfo.InvariantCulture, $"ring-{rings.Count}");
            await node.Client.Admin.CreateRingAsync(nameof(Register), Math.Min(left, MostPartitions), 1, ring, cancellationToken);
            rings.Add(new DikeCallOptions { Ring = ring });
        }

        byte[] value = new byte[options.Payload];
        long commands = (long)options.Groups * options.GroupCommands;
        long keys = (long)options.Groups * options.GroupKeys;
        await BulkLoad.RunAsync(
            commands, value.Length, number => node.Client.Register(KeyRange.KeyOf(number % keys), rings[(int)(number % options.Groups / MostPartitions)]).PutAsync(value), cancellationToken);
        return commands;
    }
}
