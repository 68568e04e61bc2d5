using System.CommandLine;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.LargeState;

/// <summary>The verb that compares state collections of two sizes, and their memory with that of .NET's collections.</summary>
internal static class StateVerb
{
    private const int SmallCount = 100;

    public static Command Make()
    {
        Option<int> items = CommandLine.Number("--items", "How many items the large state has", SmallCount, 1_000_000, normal: 100_000);
        Option<int> seconds = CommandLine.Number("--seconds", "How long a run takes", 1, 60, normal: 2);
        Option<int> runs = CommandLine.Number("--runs", "How many runs a series has", 1, 100, normal: 3);
        var loads = new Option<string[]>("--load") { Description = "A load to run; can repeat", DefaultValueFactory = _ => StateLoad.Names };
        loads.AcceptOnlyFromAmong(StateLoad.Names);
        var command = new Command("state", "Measures one-item commands on small and large state collections.") { items, seconds, runs, loads };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(loads)!,
            parsed.GetValue(items),
            TimeSpan.FromSeconds(parsed.GetValue(seconds)),
            parsed.GetValue(runs),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string[] loads, int items, TimeSpan duration, int runs, CancellationToken cancellationToken)
    {
        StateMemory.Measure(items).ToList().ForEach(Console.Out.WriteLine);
        foreach (string load in loads)
        {
            // The first run only warms up.
            await StateLoad.RunAsync(load, SmallCount, duration, cancellationToken);
            (List<double> small, List<double> large) = ([], []);
            for (int run = 0; run < runs; run++)
            {
                small.Add(await StateLoad.RunAsync(load, SmallCount, duration, cancellationToken));
                large.Add(await StateLoad.RunAsync(load, items, duration, cancellationToken));
            }

            Console.WriteLine(Figure.Of(load, "calls_per_s", SmallCount, [.. small]));
            Console.WriteLine(Figure.Of(load, "calls_per_s", items, [.. large]));
            Console.WriteLine(Figure.Of(load, "ratio", items, [.. large.Zip(small, (one, other) => one / other)]));
        }

        return ExitCode.Done;
    }
}
