using System.Collections.Immutable;
using Dike.Inspection;
using Dike.Wire;

namespace Dike.Node.Diagnostics;

/// <summary>The last exception of each method and type, so that a frequent one does not hide the others. Thread-safe.</summary>
internal sealed class RecentExceptions(TimeProvider time)
{
    private const int MaxKinds = 16;
    private const int MaxTextBytes = 4 << 10;

    /// <summary>A stack trace is costly to format, so a method that always throws keeps its example for this long.</summary>
    private const int ExampleMs = 1_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Method, Type Type), (ThrownReport Report, long ExampleAtMs)> _kinds = [];

    public void Add(string method, string key, Exception error)
    {
        (Type type, long nowMs) = (error.GetType(), time.GetUtcNow().ToUnixTimeMilliseconds());
        lock (_gate)
        {
            if (!_kinds.TryGetValue((method, type), out (ThrownReport Report, long ExampleAtMs) last) || nowMs - last.ExampleAtMs >= ExampleMs)
            {
                last = (new ThrownReport(method, type.ToString(), key, TextOf(error), last.Report?.Count ?? 0, nowMs), nowMs);
            }

            _kinds[(method, type)] = (last.Report with { Count = last.Report.Count + 1, UnixMs = nowMs }, last.ExampleAtMs);
            if (_kinds.Count > MaxKinds)
            {
                _kinds.Remove(_kinds.MinBy(kind => kind.Value.Report.UnixMs).Key);
            }
        }
    }

    public ImmutableArray<ThrownReport> Report(bool showsData)
    {
        lock (_gate)
        {
            return [.. _kinds.Values.Select(kind => showsData ? kind.Report : kind.Report with { Key = "", Text = "" })];
        }
    }

    private static string TextOf(Exception error)
    {
        try
        {
            return FrameLimits.Shorten(error.ToString().ReplaceLineEndings("\n"), MaxTextBytes);
        }
#pragma warning disable CA1031 // An exception's text is the user's code, and must not stop the node.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            return $"Its ToString threw {failure.GetType()}.";
        }
    }
}
