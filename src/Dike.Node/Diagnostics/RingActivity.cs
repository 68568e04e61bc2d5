using Dike.Inspection;
using Dike.Wire;

namespace Dike.Node.Diagnostics;

/// <summary>
/// Counts and times the calls of one ring on this node, for the dashboard. Its memory does not grow with calls or keys, and nothing here flows
/// back into a decision. Thread-safe.
/// </summary>
internal sealed class RingActivity(string ring, TimeProvider time)
{
    private const int ReportedKeys = 10;
    private const int LatestSlices = 2;

    private readonly Lock _gate = new();
    private readonly Dictionary<MethodContract, Tally> _methods = new(ReferenceEqualityComparer.Instance);
    private readonly LastMinute<FrequentKeys> _keys = new(time);

    public RecentExceptions Exceptions { get; } = new(time);

    public long Now => time.GetTimestamp();

    /// <summary>A handler has run. With <paramref name="start"/> its call ends here too.</summary>
    public void Count(MethodContract method, HandlerKind kind, string? key, CallStatus status, long? start = null)
    {
        long now = Now;
        lock (_gate)
        {
            Tally tally = TallyOf(method, kind);
            tally.Calls++;
            tally.Rejected += status is CallStatus.Rejected ? 1 : 0;
            tally.Failed += status is CallStatus.Failed or CallStatus.ContractMismatch or CallStatus.Aborted ? 1 : 0;
            Slice slice = tally.Recent.At(now);
            slice.Calls++;
            if (start is not null)
            {
                slice.Latency.Add(time.GetElapsedTime(start.Value, now).TotalSeconds);
            }

            if (key is not null)
            {
                _keys.At(now).Add(key);
            }
        }
    }

    /// <summary>A client's command has its result. It was counted when it ran, like the commands of timers and messages.</summary>
    public void Time(MethodContract command, long start)
    {
        long now = Now;
        lock (_gate)
        {
            TallyOf(command, HandlerKind.Command).Recent.At(now).Latency.Add(time.GetElapsedTime(start, now).TotalSeconds);
        }
    }

    public RingReport Report(bool showsData)
    {
        long now = Now;
        lock (_gate)
        {
            IEnumerable<Slice> latest = _methods.Values.Where(tally => tally.Kind is not (HandlerKind.Effect or HandlerKind.Consumer))
                .SelectMany(tally => tally.Recent.Before(now, LatestSlices));
            IEnumerable<BusyKey> keys = _keys.Before(now).SelectMany(slice => slice.Counts)
                .GroupBy(one => one.Key, (key, same) => new BusyKey(key, same.Sum(one => one.Value)))
                .OrderByDescending(key => key.Calls).Take(showsData ? ReportedKeys : 0);
            return new RingReport(
                ring,
                DurationBuckets.Sum(latest.Select(slice => slice.Latency)),
                [.. _methods.Select(method => method.Value.Report(method.Key.Name, now))],
                [.. keys],
                Exceptions.Report(showsData));
        }
    }

    private Tally TallyOf(MethodContract method, HandlerKind kind) =>
        _methods.TryGetValue(method, out Tally? tally) ? tally : _methods[method] = new Tally(kind, new(time));

    private sealed record Tally(HandlerKind Kind, LastMinute<Slice> Recent)
    {
        public long Calls { get; set; }

        public long Rejected { get; set; }

        public long Failed { get; set; }

        public MethodReport Report(string name, long now)
        {
            Slice[] slices = [.. Recent.Before(now)];
            return new(name, Kind, Calls, Rejected, Failed, slices.Sum(one => one.Calls), DurationBuckets.Sum(slices.Select(one => one.Latency)));
        }
    }

    private sealed class Slice
    {
        public long Calls { get; set; }

        public DurationBuckets Latency { get; } = new();
    }
}
