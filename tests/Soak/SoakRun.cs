using static System.FormattableString;

namespace Dike.Soak;

/// <summary>Runs three node processes under load, samples them, and judges whether each <see cref="Gauge"/> has levelled off.</summary>
internal static class SoakRun
{
    private const int Nodes = 3;
    private const int SampleCount = 60;
    private const int Third = SampleCount / 3;
    private const int SamplesPerLine = 3;

    /// <summary>A node that does little would level off too. The customers' pace gives ten times as many.</summary>
    private const int LeastCallsPerSecond = 10;

    /// <summary>Of each way to abandon a call. The callers aim at 0.05.</summary>
    private const double LeastShare = 0.04;

    /// <returns>Whether the run has passed.</returns>
    public static async Task<bool> RunAsync(TimeSpan duration)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-soak-");
        List<NodeProcess> nodes = [];
        try
        {
            nodes.AddRange(Enumerable.Range(1, Nodes).Select(number => new NodeProcess(Path.Combine(directory.FullName, $"node-{number}"))));
            string[] seeds = await Task.WhenAll(nodes.Select(node => node.ReadAddressAsync()));
            await Task.WhenAll(nodes.Select(node => node.JoinAsync(seeds)));
            await SampleAsync(nodes, duration);
        }
        finally
        {
            nodes.ForEach(node => node.Dispose());
            directory.Delete(recursive: true);
        }

        (bool IsMet, string Text)[] checks = [.. nodes.SelectMany(node => Judge(node, duration))];
        foreach ((bool isMet, string text) in checks)
        {
            Console.WriteLine($"{(isMet ? "ok    " : "FAILED")} {text}");
        }

        return checks.All(check => check.IsMet);
    }

    /// <summary>The first third warms up. No purge helps the nodes during the other two.</summary>
    private static async Task SampleAsync(List<NodeProcess> nodes, TimeSpan duration)
    {
        TimeSpan interval = duration / SampleCount;
        using var timer = new PeriodicTimer(interval);
        for (int number = 1; number <= SampleCount && await timer.WaitForNextTickAsync(); number++)
        {
            // One by one, so that the forced collections never pause a majority.
            foreach (NodeProcess node in nodes)
            {
                node.Samples.Add(await node.AskAsync(NodeRequest.Sample));
            }

            if (number % SamplesPerLine == 0)
            {
                Print(Invariant($"{number * interval.TotalSeconds:0} s"), [.. nodes.Select(node => node.Samples[^1])]);
            }

            if (number is Third or SampleCount)
            {
                await SampleAtRestAsync(nodes);
            }
        }
    }

    private static async Task SampleAtRestAsync(List<NodeProcess> nodes)
    {
        await Task.WhenAll(nodes.Select(node => node.AskAsync(NodeRequest.Pause)));
        await nodes[0].AskAsync(NodeRequest.Purge);
        foreach (NodeProcess node in nodes)
        {
            node.SamplesAtRest.Add(await node.AskAsync(NodeRequest.Sample));
        }

        Print("at rest", [.. nodes.Select(node => node.SamplesAtRest[^1])]);
        await Task.WhenAll(nodes.Select(node => node.AskAsync(NodeRequest.Resume)));
    }

    private static void Print(string when, Sample[] samples)
    {
        IEnumerable<string> gauges =
            Gauge.All.Select(gauge => $"{gauge.Name} {string.Join(' ', samples.Select(one => Invariant($"{gauge.Read(one):0.#}")))}");
        Console.WriteLine($"{when,7}: {samples.Sum(one => one.Calls)} calls, {string.Join(", ", gauges)}");
    }

    private static (bool IsMet, string Text) Growth(string what, double before, double after, double tolerance) =>
        (after <= before + tolerance, Invariant($"{what} went from {before:0.#} to {after:0.#}, and may grow by {tolerance}"));

    private static IEnumerable<(bool IsMet, string Text)> Judge(NodeProcess node, TimeSpan duration)
    {
        foreach (Gauge gauge in Gauge.All)
        {
            string what = $"{node.Name}: {gauge.Name}";
            double middle = gauge.MedianOf(node.Samples[Third..^Third]);
            yield return Growth($"{what} under load", middle, gauge.MedianOf(node.Samples[^Third..]), gauge.UnderLoad);
            yield return Growth($"{what} at rest", gauge.Read(node.SamplesAtRest[0]), gauge.Read(node.SamplesAtRest[^1]), gauge.AtRest);
        }

        Sample end = node.Samples[^1];
        long lateCalls = end.Calls - node.Samples[^(1 + Third)].Calls;
        yield return (lateCalls >= LeastCallsPerSecond * duration.TotalSeconds / 3, $"{node.Name}: {lateCalls} calls in the last third");
        yield return (
            Math.Min(end.Cancelled, end.TimedOut) >= LeastShare * end.Calls,
            $"{node.Name}: of {end.Calls} calls, {end.Cancelled} were cancelled and {end.TimedOut} timed out");
    }
}
