using System.Diagnostics;

namespace Dike.EndToEnd.Tests;

/// <summary>The program of the benchmarks as a process of its own.</summary>
internal static class BenchmarkProcess
{
    /// <param name="directory">Where its data goes.</param>
    /// <param name="arguments">A verb and its options.</param>
    public static Process Start(TemporaryDirectory directory, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "Dike.Benchmarks.dll"), .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["TMPDIR"] = directory.Path;

        // No time is asked for here, and such a process, or the compiler that it starts, ends before profiling its code pays.
        start.Environment["DOTNET_TieredPGO"] = "0";
        return Process.Start(start) ?? throw new InvalidOperationException("dotnet did not start.");
    }
}
