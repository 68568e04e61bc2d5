using System.Globalization;

namespace Dike.Benchmarks.Banking;

/// <summary>Reads the CPU time of other processes on Linux.</summary>
internal static class CpuTime
{
    /// <summary>The CPU seconds that the processes use during some work.</summary>
    public static async Task<double> DuringAsync(string[] ids, Func<Task> work)
    {
        double before = ids.Sum(SecondsOf);
        await work();
        return ids.Sum(SecondsOf) - before;
    }

    /// <summary>The CPU time of a process and its descendants, running or ended: utime to cstime in proc_pid_stat(5).</summary>
    private static double SecondsOf(string id)
    {
        const double TicksPerSecond = 100;
        double seconds = 0;
        try
        {
            string[] fields = File.ReadAllText($"/proc/{id}/stat").Split(") ")[^1].Split(' ');
            seconds = fields[11..15].Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture)) / TicksPerSecond;
            return seconds + File.ReadAllText($"/proc/{id}/task/{id}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries).Sum(SecondsOf);
        }
        catch (IOException)
        {
            // It has just ended.
            return seconds;
        }
    }
}
