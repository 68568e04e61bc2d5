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
            return UniqueResults.Pending(Slot.None, OutboxTable.Shorten(ReasonOf(error)).TrimEnd('.'));
        }
    }

    private string ReasonOf(Exception error)
    {
        if (error is DikeException && shell.Ring(UniqueContract.Name) is null)
        {
            return $"This node knows no ring '{UniqueContract.Name}' yet. After an app's first unique rule, it is created once every node "
                + "runs that build, so finish the deploy";
        }

        // What a client's error says of its outcome and timeout is true of that one call, and would mislead whoever reads it of the command.
        if (error is DikeException failed && (failed.Outcome != Outcome.NotApplied || failed is DikeTimeoutException))
        {
            return $"Its values could not be claimed in time ({failed.Code}); see 'dike status' for the ring '{UniqueContract.Name}'";
        }

        return error.Message;
    }

    private static StoredResult Done(string message = "") => StoredResult.Done(Slot.None, default) with { Message = message };

    private static ValueName NameOf(RingRoute ring, UniqueValue value) => new(ring.Name, value.Rule, value.Hash);

    private static DeclaredValue ValueOf(UniqueCalls calls, RingRoute ring, UniqueValue value) => new(calls, ring, NameOf(ring, value));

    private static string[] KeysOf(IEnumerable<UniqueValue> values) => [.. values.Select(value => value.Key)];

    private static async Task<StoredResult> BackfillAsync(UniqueCalls calls, RingRoute ring, BackfillCall call)
    {
        var question = new UniqueQuestion(UniqueTopic.Values, call.Rule.Name) { After = call.After };
        ValuePage page = await ValuePage.ReadAsync(calls, ring, call.Group.Partition, question).ConfigureAwait(false);
        List<bool> shared = await calls
            .ForEachAsync(page.Values.GroupBy(value => value.Hash), (own, same) => ValueOf(own, ring, same.First()).AdoptAsync(KeysOf(same)))
            .ConfigureAwait(false);
        return StoredResult.Done(Slot.None, Payloads.Encode(new BackfillPage(page.Last, page.Values.Length, shared.Contains(true)).Write));
    }

    private static async Task<StoredResult> AuditAsync(UniqueCalls calls, RingRoute ring, UniqueRule rule)
    {
        int count = 0;
        string example = "";
        await calls.Shell.Readiness.WaitAsync(calls, ring, rule.Name, rule.Id).ConfigureAwait(false);
        await foreach (string[] keys in new DuplicateSearch(calls, ring, rule.Name).AuditAsync().ConfigureAwait(false))
        {
            if (count++ == 0)
            {
                example = string.Join(", ", keys.Take(NamedDuplicates).Select(key => $"'{PlainText.Escape(ErrorText.ShortKey(key))}'"));
            }
        }

        return count == 0 ? Done() : Done(
            FormattableString.Invariant($"Duplicates: at the last check, keys shared {count} of the values of '{rule.Name}', such as {example}. ")
            + $"DuplicatesOf{char.ToUpperInvariant(rule.Name[0])}{rule.Name[1..]}Async lists them. Give all but one key of each another value.");
    }

    private static async Task<StoredResult> ReleaseAsync(UniqueCalls calls, RingRoute ring, UniqueValue[] values)
    {
        IEnumerable<IGrouping<ValueName, UniqueValue>> losses = values.GroupBy(value => NameOf(ring, value));
        await calls.ForEachAsync(losses, (own, same) => new DeclaredValue(own, ring, same.Key).ReleaseAsync(KeysOf(same))).ConfigureAwait(false);
        return Done();
    }

    private static async Task<StoredResult> SweepAsync(UniqueCalls calls, SweepCall call) =>
        Done(await UniqueSweep.SweepPageAsync(calls, call.Group.Partition, call.After).ConfigureAwait(false) ?? "");

    private static async Task<StoredResult> ClaimAsync(UniqueCalls calls, RingRoute own, ClaimCall call)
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

        foreach ((RingRoute Ring, UniqueValue Value)[] round in ClaimRules.Rounds(gains, static gain => NameOf(gain.Ring, gain.Value)))
        {
            // Values that are claimed one after another share the deadline.
            List<StoredResult?> refusals = round is [var only]
                ? [await TakeAsync(calls, only.Ring, only.Value, call.Id.Stamp).ConfigureAwait(false)]
                : await calls.ForEachAsync(round, (each, gain) => TakeAsync(each, gain.Ring, gain.Value, call.Id.Stamp)).ConfigureAwait(false);
            if (refusals.Find(one => one is not null) is { } refusal)
            {
                return refusal;
            }
        }

        return Done();
    }

    /// <returns>Null if the value is claimed.</returns>
    private static async Task<StoredResult?> TakeAsync(UniqueCalls calls, RingRoute ring, UniqueValue value, string stamp)
    {
        ClaimOutcome outcome = await ValueOf(calls, ring, value).TakeAsync(value, stamp).ConfigureAwait(false);
        ClaimInvariant.Require(outcome != ClaimOutcome.None, "a claim has ended without an outcome");
        return outcome switch
        {
            ClaimOutcome.Claimed => null,
            ClaimOutcome.Taken => StoredResult.Rejected(Slot.None, UniqueContract.TakenCode, UniqueRefusal.Of(value)),
            _ => UniqueResults.Pending(Slot.None, $"the ring '{UniqueContract.Name}' was replaced"),
        };
    }
}
