using System.Runtime;
using System.Text.Json;
using System.Threading.Channels;

namespace Dike.Benchmarks.Control;

/// <summary>
/// The life of a process of a benchmark: it answers orders until its standard input closes, which happens whichever way the benchmark ends. There is nothing to put in
/// order then, because its data is deleted.
/// </summary>
internal static class ControlLoop
{
    /// <summary>Answers orders one by one; ends the process itself.</summary>
    /// <param name="answer">Does what an order asks for.</param>
    /// <param name="limit">When to end in any case.</param>
    public static async Task<int> RunAsync(Func<Order, Task<Answer>> answer, TimeSpan limit)
    {
        await using var last = new Timer(_ => Environment.Exit(ExitCode.Failed), null, limit, Timeout.InfiniteTimeSpan);
        Channel<string> lines = Channel.CreateUnbounded<string>();
        new Thread(() => ReadInput(lines.Writer)) { IsBackground = true, Name = "orders" }.Start();
        await foreach (string line in lines.Reader.ReadAllAsync())
        {
            Answer done = await answer(JsonSerializer.Deserialize(line, ControlJson.Default.Order)!);
            Answer full = done with
            {
                AllocatedBytes = GC.GetTotalAllocatedBytes(),
                CompiledMethods = JitInfo.GetCompiledMethodCount(),
                CompileSeconds = JitInfo.GetCompilationTime().TotalSeconds,
                CpuSeconds = done.CpuSeconds + Environment.CpuUsage.TotalTime.TotalSeconds,
                Sleeps = ThreadSleeps.Count(),
            };
            await Console.Out.WriteLineAsync(JsonSerializer.Serialize(full, ControlJson.Default.Answer));
        }

        return ExitCode.Done;
    }

    // On a thread of its own: the end of the input must be seen while an order is carried out, too.
    private static void ReadInput(ChannelWriter<string> lines)
    {
        while (Console.In.ReadLine() is { } line)
        {
            lines.TryWrite(line);
        }

        Environment.Exit(ExitCode.Done);
    }
}
