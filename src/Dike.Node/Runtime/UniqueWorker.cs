using System.Collections.Immutable;
using Dike.Client;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>Carries out the <see cref="UniqueCall"/>s of a node's groups.</summary>
internal sealed class UniqueWorker(ClientShell shell, TimeSpan callerTimeout)
{
    private const int NamedDuplicates = 3;

    /// <summary>A claim keeps its keys locked, and leaves its caller time for more tries.</summary>
    private const int TriesOfCaller = 4;

    /// <summary>It never throws: what goes wrong is an abort.</summary>
    public async Task<StoredResult> RunAsync(UniqueCall call)
    {
        var calls = new UniqueCalls(shell, callerTimeout / (call is ClaimCall ? TriesOfCaller : 1), CancellationToken.None);
        try
        {
            RingRoute ring = await calls.RingAsync(call.Group.Ring, call.Machine).ConfigureAwait(false);
            return await (call switch
            {
                ClaimCall claim => ClaimAsync(calls, ring, claim),
                BackfillCall backfill => BackfillAsync(calls, ring, backfill),
                AuditCall audit => AuditAsync(calls, ring, audit.Rule),
                ReleaseCall release => ReleaseAsync(calls, ring, release.Values),
                _ => SweepAsync(calls, (SweepCall)call),
            }).ConfigureAwait(false);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // What a client's error says of its outcome is true of that one call, and would mislead whoever reads it of the command.
            string reason = error is DikeException { Outcome: not Outcome.NotApplied } failed
                ? $"The ring '{UniqueContract.Name}' gave no answer ({failed.Code}); see 'dike status'"
                : error.Message;
            return UniqueResults.Pending(Slot.None, OutboxTable.Shorten(reason).TrimEnd('.'));
        }
    }

    private static StoredResult Done(string message = "") => StoredResult.Done(Slot.None, default) with { Message = message };

    private static DeclaredValue ValueOf(UniqueCalls calls, RingRoute ring, UniqueValue value) =>
        new(calls, ring, new ValueName(ring.Name, value.Rule, value.Hash));

    private static async Task<StoredResult> BackfillAsync(UniqueCalls calls, RingRoute ring, BackfillCall call)
    {
        var question = new UniqueQuestion(UniqueTopic.Values, call.Rule.Name) { After = call.After };
        ValuePage page = await ValuePage.ReadAsync(calls, ring, call.Group.Partition, question).ConfigureAwait(false);
        List<bool> shared = await calls.ForEachAsync(page.Values.GroupBy(value => value.Hash), async (own, same) =>
        {
            bool isShared = false;
            foreach (UniqueValue value in same)
            {
                isShared |= await ValueOf(own.Renew(), ring, value).AdoptAsync(value.Key).ConfigureAwait(false);
            }

            return isShared;
        }).ConfigureAwait(false);
        return StoredResult.Done(Slot.None, Payloads.Encode(new BackfillPage(page.Last, page.Values.Length, shared.Contains(true)).Write));
    }

    private static async Task<StoredResult> AuditAsync(UniqueCalls calls, RingRoute ring, UniqueRule rule)
    {
        int count = 0;
        string example = "";
        await foreach (IReadOnlyList<string> keys in UniqueSweep.FindDuplicatesAsync(calls, ring, rule, trims: true).ConfigureAwait(false))
        {
            if (count++ == 0)
            {
                example = string.Join(", ", keys.Take(NamedDuplicates).Select(key => $"'{PlainText.Escape(ErrorText.ShortKey(key))}'"));
            }
        }

        return count == 0 ? Done() : Done(
            FormattableString.Invariant($"Duplicates: several keys share {count} of the values of '{rule.Name}', such as the keys {example}. ")
            + $"DuplicatesOf{char.ToUpperInvariant(rule.Name[0])}{rule.Name[1..]}Async lists them. Give all but one key of each another value.");
    }

    private static async Task<StoredResult> ReleaseAsync(UniqueCalls calls, RingRoute ring, UniqueValue[] values)
    {
        await calls.ForEachAsync(values.DistinctBy(value => (value.Rule, value.Hash)), async (own, value) =>
        {
            await ValueOf(own, ring, value).ReleaseAsync().ConfigureAwait(false);
            return true;
        }).ConfigureAwait(false);
        return Done();
    }

    private static async Task<StoredResult> SweepAsync(UniqueCalls calls, SweepCall call) =>
        Done(await UniqueSweep.SweepPageAsync(calls, call.Group.Partition, call.After).ConfigureAwait(false) ?? "");

    private async Task<StoredResult> ClaimAsync(UniqueCalls calls, RingRoute own, ClaimCall call)
    {
        List<(RingRoute Ring, UniqueValue Value)> gains = [.. call.Gained.Select(value => (own, value))];
        foreach (GroupAddress part in call.Gainers)
        {
            RingRoute ring = await calls.RingAsync(part.Ring, part.Machine).ConfigureAwait(false);
            var question = new UniqueQuestion(UniqueTopic.Gains, "") { Stamp = call.Id.Stamp };
            (bool isPrepared, ImmutableArray<UniqueValue> gained) = Payloads.Decode(
                await calls.AskAsync(ring, part.Key, question).ConfigureAwait(false),
                static (ref reader) => (reader.Bool(), reader.List(UniqueValue.Read)));
            if (!isPrepared)
            {
                return UniqueResults.Pending(Slot.None, $"{part} no longer has its part");
            }

            gains.AddRange(gained.Select(value => (ring, value)));
        }

        // All transactions claim in one order, so none waits for one that waits for it.
        foreach ((RingRoute ring, UniqueValue value) in gains.OrderBy(PlaceOf, StringComparer.Ordinal))
        {
            int registry = await shell.Readiness.WaitAsync(calls, ring, value.Rule, value.RuleId).ConfigureAwait(false);
            if (!await ValueOf(calls, ring, value).TryClaimAsync(value.Key, call.Id.Stamp).ConfigureAwait(false))
            {
                return StoredResult.Rejected(Slot.None, UniqueContract.TakenCode, UniqueRefusal.Of(value));
            }

            if (shell.Ring(UniqueContract.Name)?.Partitions[0].Group != registry)
            {
                return UniqueResults.Pending(Slot.None, $"the ring '{UniqueContract.Name}' was replaced");
            }
        }

        return Done();

        static string PlaceOf((RingRoute Ring, UniqueValue Value) gain) => $"{gain.Ring.Name} {gain.Value.Rule} {gain.Value.Hash}";
    }
}
