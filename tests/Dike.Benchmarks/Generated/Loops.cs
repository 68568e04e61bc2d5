using System.Diagnostics;
using System.Runtime.CompilerServices;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.Generated;

/// <summary>Times two small pieces of work in turns, so that both meet the same moods of the machine.</summary>
internal static class Loops
{
    // So many that whatever is done only now and then is done in each turn: then the median leaves out nothing but the machine's own pauses.
    private const int Calls = 65_536;
    private const int Turns = 31;

    // Where a frame lies in a page changes the time of a call by several nanoseconds, and differs between the two pieces of work and from process to process. So each turn goes through all places.
    private const int StackPlaces = 256;

    /// <returns>Nanoseconds and allocated bytes per call of each, their ratio, and their difference.</returns>
    public static IEnumerable<Figure> Compare(GeneratedOptions options, string metric, int size, Action own, string otherName, Action other, int callsEach = 1)
    {
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < options.WarmSeconds;)
        {
            Time(own, callsEach);
            Time(other, callsEach);
        }

        (RunSet first, RunSet second) = (new("dike", size), new(otherName, size));
        for (int run = 0; run < options.Runs; run++)
        {
            var turns = Enumerable.Range(0, Turns).Select(_ => (Own: Time(own, callsEach), Other: Time(other, callsEach))).ToList();
            first.Add(new() { ["ns"] = Median(turns.Select(turn => turn.Own.Ns)), ["more_ns"] = Median(turns.Select(turn => turn.Own.Ns - turn.Other.Ns)), ["alloc_bytes"] = turns.Average(turn => turn.Own.Bytes) });
            second.Add(new() { ["ns"] = Median(turns.Select(turn => turn.Other.Ns)), ["alloc_bytes"] = turns.Average(turn => turn.Other.Bytes) });
        }

        return [.. first.Figures(metric + "_"), .. second.Figures(metric + "_"), first.RatioTo(second, "ns", metric)];
    }

    private static double Median(IEnumerable<double> turns) => turns.Order().ElementAt(Turns / 2);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Touch(Span<byte> bytes) => bytes[0] = 1;

    // Not optimized by profile, which would favour whichever work came first.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static (double Ns, double Bytes) Time(Action work, int callsEach)
    {
        (long allocated, long start) = (GC.GetAllocatedBytesForCurrentThread(), Stopwatch.GetTimestamp());
        for (int place = 0; place < StackPlaces; place++)
        {
#pragma warning disable CA2014 // The stack is meant to grow, by one page in all.
            Touch(stackalloc byte[16]);
#pragma warning restore CA2014
            for (int call = 0; call < Calls / StackPlaces; call += callsEach)
            {
                work();
            }
        }

        return (Stopwatch.GetElapsedTime(start).TotalNanoseconds / Calls, (double)(GC.GetAllocatedBytesForCurrentThread() - allocated) / Calls);
    }
}
