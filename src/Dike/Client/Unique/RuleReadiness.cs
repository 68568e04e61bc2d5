using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// Waits until every partition of a ring has claimed the values that its keys had before a rule was in force. Until then, a value without a
/// claim may still have a holder. One for each client; thread-safe.
/// </summary>
internal sealed class RuleReadiness(TimeProvider time)
{
    /// <summary>A migration or a restore makes partitions claim again, so an answer is not kept for long.</summary>
    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<(int Ring, int Registry, ulong Rule), Knowledge> _known = [];

    /// <summary>Waits for a read. A node of a release without wide rules has no such values to claim.</summary>
    public ValueTask<int> WaitAsync(UniqueCalls calls, RingRoute ring, UniqueRule rule) =>
        WaitAsync(calls, ring, rule.Name, rule.Id, rule == rule.Narrow ? null : rule.Narrow.Id);

    /// <returns>The <see cref="UniqueQuestion.Registry"/> for which that holds.</returns>
    /// <exception cref="DikeException">It does not hold by the deadline.</exception>
    public async ValueTask<int> WaitAsync(UniqueCalls calls, RingRoute ring, string rule, ulong ruleId, ulong? narrowId = null)
    {
        while (true)
        {
            int registry = (await calls.RegistryAsync().ConfigureAwait(false)).Origin;
            if (calls.Shell.Ring(ring.Name) is { } current && current.WasSplitFrom(ring))
            {
                ring = current;
            }

            Knowledge known;
            bool asks;
            lock (_lock)
            {
                (int, int, ulong) place = (ring.Origin, registry, ruleId);
                known = _known.GetValueOrDefault(place) ?? (_known[place] = new());
                TimeSpan age = known.ReadyAt is { } readyAt ? time.GetElapsedTime(readyAt) : TimeSpan.MaxValue;
                if (age < (known.IsAsking ? 2 * AskEvery : AskEvery))
                {
                    return registry;
                }

                asks = !known.IsAsking;
                known.IsAsking = true;
            }

            var question = new UniqueQuestion(UniqueTopic.Progress, rule) { RuleId = ruleId, Registry = registry };
            if (asks && await AskAsync(calls, ring, question, narrowId, known).ConfigureAwait(false))
            {
                return registry;
            }

            await calls.PauseAsync($"The unique values of '{rule}' in ring '{ring.Name}' are not ready: {known.Delay}.").ConfigureAwait(false);
        }
    }

    private async Task<bool> AskAsync(UniqueCalls calls, RingRoute ring, UniqueQuestion question, ulong? narrowId, Knowledge known)
    {
        bool isReady = false;
        try
        {
            List<string> delays = await calls.ForEachAsync(Enumerable.Range(0, ring.Partitions.Length), DelayOfAsync).ConfigureAwait(false);
            int late = delays.FindIndex(delay => delay.Length > 0);
            isReady = late < 0;
            if (!isReady)
            {
                known.Delay = FormattableString.Invariant($"partition {late} {delays[late]}");
            }

            return isReady;
        }
        catch (DikeException error) when (error.IsOfOldLayout && calls.Shell.Ring(ring.Name)?.WasSplitFrom(ring) == true)
        {
            return false;
        }
        finally
        {
            lock (_lock)
            {
                known.IsAsking = false;
                known.ReadyAt = isReady ? time.GetTimestamp() : null;
            }
        }

        async Task<string> DelayOfAsync(UniqueCalls _, int partition)
        {
            string delay = await ReadAsync(question, partition).ConfigureAwait(false);
            return delay == UniqueQuestion.OtherRule && narrowId is { } id
                ? await ReadAsync(question with { RuleId = id }, partition).ConfigureAwait(false)
                : delay;
        }

        async Task<string> ReadAsync(UniqueQuestion asked, int partition) => Payloads.Decode(
            await calls.AskAsync(ring, "*", asked, partition).ConfigureAwait(false), static (ref reader) => reader.String(int.MaxValue));
    }

    private sealed class Knowledge
    {
        public long? ReadyAt { get; set; }

        public bool IsAsking { get; set; }

        public string Delay { get; set; } = "a partition has not answered";
    }
}
