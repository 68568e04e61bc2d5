namespace Dike.Erasure;

/// <summary>Tells a purge's caller each reason to wait once, with the first node or partition that has it. Thread-safe.</summary>
internal sealed class PurgeProgress(IProgress<string>? progress)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _reported = new(StringComparer.Ordinal);
    private long _reportedSecond;

    /// <summary>At most one reason a second is told, and none in the first, so that short waits stay silent.</summary>
    public void Report(string subject, string reason, TimeSpan elapsed)
    {
        long second = (long)elapsed.TotalSeconds;
        lock (_lock)
        {
            if (second <= _reportedSecond || !_reported.Add(reason))
            {
                return;
            }

            _reportedSecond = second;
        }

        progress?.Report(subject + reason);
    }
}
