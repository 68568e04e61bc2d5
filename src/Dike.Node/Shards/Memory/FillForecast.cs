using static System.FormattableString;

namespace Dike.Node.Shards;

/// <summary>One look at an idempotency table.</summary>
/// <param name="AtMs">The monotonic time.</param>
/// <param name="Bytes">The table's size.</param>
/// <param name="Keys">Its number of keys.</param>
/// <param name="KeySeconds">The sum of the retentions of all keys that were added so far.</param>
internal readonly record struct FillSample(long AtMs, long Bytes, int Keys, long KeySeconds);

/// <summary>Forecasts when an idempotency table will be full, from its last two minutes. Pure.</summary>
internal sealed class FillForecast
{
    private const int StepMs = 10_000;
    private const int LeastSamples = 4;
    private const int MostSamples = 13;

    private readonly List<FillSample> _samples = [];

    public static string Describe(TimeSpan time) => time switch
    {
        { TotalMinutes: < 1.5 } => "a minute",
        { TotalMinutes: < 90 } => Invariant($"{time.TotalMinutes:F0} minutes"),
        { TotalHours: < 48 } => Invariant($"{time.TotalHours:F0} hours"),
        _ => Invariant($"{time.TotalDays:F0} days"),
    };

    public void Add(FillSample sample)
    {
        // A table that comes from a snapshot counts anew.
        if (_samples is [.., var last] && sample.KeySeconds < last.KeySeconds)
        {
            _samples.Clear();
        }

        if (_samples.Count == 0 || sample.AtMs - _samples[^1].AtMs >= StepMs)
        {
            _samples.Add(sample);
        }

        if (_samples.Count > MostSamples)
        {
            _samples.RemoveAt(0);
        }
    }

    /// <summary>Null if the table does not grow, or if its keys will expire before it reaches the limit.</summary>
    public (TimeSpan FullIn, double KeysPerSecond)? Forecast(long limit)
    {
        if (_samples.Count < LeastSamples || _samples[^1] is not { Keys: > 0 } now)
        {
            return null;
        }

        // The lower of the long and the short rate, so that a burst that has ended raises no warning.
        double bytesPerKey = (double)now.Bytes / now.Keys;
        double growth = Rate(static sample => sample.Bytes);

        // By Little's law, a table settles at the rate of new keys times their retention.
        double settledBytes = bytesPerKey * Rate(static sample => sample.KeySeconds);
        if (growth <= 0 || settledBytes <= limit)
        {
            return null;
        }

        double seconds = Math.Clamp((limit - now.Bytes) / growth, 0, TimeSpan.FromDays(365).TotalSeconds);
        return (TimeSpan.FromSeconds(seconds), growth / bytesPerKey);

        double Rate(Func<FillSample, long> value) => Math.Min(Since(_samples[0], value), Since(_samples[^2], value));

        double Since(FillSample then, Func<FillSample, long> value) => 1000.0 * (value(now) - value(then)) / (now.AtMs - then.AtMs);
    }
}
