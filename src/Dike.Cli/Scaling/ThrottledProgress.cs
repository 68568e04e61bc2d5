using System.Diagnostics;

namespace Dike.Cli.Scaling;

/// <summary>Writes the first report, and then at most one changed line a second.</summary>
internal sealed class ThrottledProgress<T>(TextWriter output, Func<T, string?> describe) : IProgress<T>
{
    private readonly Stopwatch _sinceLine = new();
    private string? _last;

    public void Report(T value)
    {
        if ((_last is null || _sinceLine.Elapsed.TotalSeconds >= 1) && describe(value) is { } line && line != _last)
        {
            _last = line;
            _sinceLine.Restart();
            output.WriteLine(PlainText.Escape(line));
        }
    }
}
