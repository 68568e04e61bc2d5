using System.Diagnostics;

namespace Dike.Cli.Backup;

/// <summary>Writes a line every two seconds and at the end of each pass, which suits a terminal and a job's log alike.</summary>
internal sealed class ProgressLines(TextWriter output) : IProgress<BackupProgress>
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Stopwatch _sinceLine = Stopwatch.StartNew();

    public void Report(BackupProgress value)
    {
        if (value.Items == value.TotalItems || _sinceLine.Elapsed >= Interval)
        {
            _sinceLine.Restart();
            output.WriteLine(
                FormattableString.Invariant($"{value.Stage}: {value.Items:N0} of {value.TotalItems:N0} items, {value.Bytes / 1e6:N1} MB"));
        }
    }
}
