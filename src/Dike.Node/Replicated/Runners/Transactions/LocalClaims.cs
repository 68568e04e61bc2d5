using System.Buffers;
using Dike.Client;
using Dike.Paxos;
using Dike.Uniqueness;
using Dike.Wire;
using MemoryPack;

namespace Dike.Node.Replicated;

/// <summary>
/// Reads and swaps the claims of unique values as further steps of an entry, where <c>dike.unique</c> is in the same log. The claims have the
/// bytes and follow the <see cref="ClaimRules"/> of those that a leader makes by calls, so both ways can meet at one value.
/// </summary>
internal static class LocalClaims
{
    private static readonly byte[] AnySpelling = Encode(UniqueContract.WriteText, "").ToArray();

    /// <summary>The ring of the claims, if it has all of them and shares this log with all keys of <paramref name="ring"/>.</summary>
    public static AppliedRing? FindRegistry(AppliedRing ring) =>
        ring.Description.Partitions == 1 && ring.Rings.OfRing(UniqueContract.Name) is { Description.Partitions: 1 } registry ? registry : null;

    /// <summary>Whether the ring's commands can claim their values in their own slots.</summary>
    public static bool AreUsable(AppliedRing ring) => ring.Tables.Level >= FeatureLevels.Procedures && FindRegistry(ring) is not null;

    /// <summary>Turns a call into the query that reads a claim.</summary>
    public static Call AsReadOfClaim(Call call) => call with { Method = UniqueContract.Owner.Tag, Arguments = AnySpelling };

    /// <summary>The claim in the value of that query, or null.</summary>
    public static ValueClaim? ClaimIn(ReadOnlySpan<byte> value)
    {
        var reader = new MemoryPackReader(value, UntouchedStates.Reader);
        return UniqueContract.ReadOwner(ref reader) is { } text ? ValueClaim.Parse(text) : null;
    }

    /// <summary>Commits a command that was rolled back because it gains a value, together with its claims.</summary>
    /// <returns>Null if a claim must wait, so that the command must be prepared.</returns>
    public static CommandOutcome? TryRun(in LogEntry entry, HeldCommand? held, UnclaimedRun? unclaimed, in SystemContext context)
    {
        StepRunner steps = context.AppliedRing.Commands.Steps;
        steps.Begin(entry, held, context);
        CommandOutcome? outcome = steps.RunOwn(steps.Enter(context.AppliedRing)!, entry, held, unclaimed);
        if (outcome.Value.Result.KeepsChanges && !steps.TryCommit())
        {
            outcome = steps is { Refusal: { } taken, NeedsClaimCalls: false } ? new CommandOutcome(taken with { Value = default }) : null;
        }

        steps.End();
        return outcome;
    }

    /// <summary>Claims all values that keys have gained. It follows the last step, so that keys can hand a value over in any order.</summary>
    /// <returns>False if that has stopped the steps.</returns>
    public static bool TryTakeAll(StepRunner steps)
    {
        for (int place = 0; place < steps.Rings.Count && !steps.HasStopped; place++)
        {
            RingSteps ring = steps.Rings[place];
            foreach (ref readonly KeyUndo change in ring.AppliedRing.Type.HasUniqueRules ? ring.Changed : [])
            {
                foreach (UniqueValue gain in change.Unique?.Gained ?? [])
                {
                    if (!steps.HasStopped)
                    {
                        Take(steps, ring, gain, change.UniqueMethod);
                    }
                }
            }
        }

        return !steps.HasStopped;
    }

    /// <returns>The key that holds the value. Null if none does, or the steps have stopped.</returns>
    public static string? FindOwner(StepRunner steps, RingSteps ring, UniqueRule rule, string hash)
    {
        if (!TryRead(steps, ring, rule, hash, out _, out ValueClaim? claim))
        {
            return null;
        }

        List<string> holders = [];
        foreach (string key in ring.GainersOf(hash).Union(claim?.Keys ?? []))
        {
            if (!steps.TryVisit(ring, key))
            {
                return null;
            }

            if (UniqueLookups.HoldingOf(key, rule, hash, ring.AppliedRing.Tables, ring.AppliedRing.Expiry, ring.At.LogTime).Holds
                && !ring.AppliedRing.IsGone(key, ring.At.LogTime))
            {
                holders.Add(key);
            }
        }

        if (holders.Count > 1 && holders.Intersect(ring.GainersOf(hash)).Any())
        {
            string reason = $"The procedure has given a value of '{rule.Name}' to a second key, so it has no one owner now. Look it up before that.";
            steps.Refuse(StoredResult.Rejected(steps.Slot, UniqueContract.AmbiguousCode, reason));
        }
        else if (holders.Count > 1 || claim is { IsCrowded: true })
        {
            steps.Refuse(Ambiguous(steps, rule));
        }

        return holders.FirstOrDefault();
    }

    private static void Take(StepRunner steps, RingSteps ring, UniqueValue gain, uint method)
    {
        UniqueRule rule = UniqueRule.Find(ring.AppliedRing.Contract.UniqueRules, gain.RuleId)!;
        if (!TryRead(steps, ring, rule, gain.Hash, out RingSteps? registry, out ValueClaim? claim))
        {
            return;
        }

        // No transaction that is prepared has this id, because the entry prepares one only after these steps are undone.
        string stamp = new TransactionId(ring.AppliedRing.Description.Group.Value, ring.At.LogTime, steps.Slot.Value).Stamp;
        AskedKey[] others = claim is null ? [] : Array.ConvertAll(ClaimRules.AskedToTake(claim, gain.Key), Ask);
        switch (claim is null ? new ClaimStep.Replace(new ValueClaim(stamp, [gain.Key])) : ClaimRules.Take(claim, others, gain.Key, stamp))
        {
            case ClaimStep.Replace { Next: var next }:
                Swap(steps, registry!, KeyOf(ring, rule, gain.Hash), claim, next);
                break;
            case ClaimStep.Refuse:
                var taken = StoredResult.Rejected(steps.Slot, UniqueContract.TakenCode, UniqueRefusal.Of(gain));
                steps.Refuse(taken, ring.AppliedRing.Contract, method, gain.Key);
                break;
            case ClaimStep.Wait when Array.Find(others, other => other.Is.LockedBy.Length > 0) is { } locked:
                steps.Wait(new Obstacle(ObstacleKind.LockedKey, ring.AppliedRing) { Key = locked.Key });
                break;
            case ClaimStep.Wait:
                steps.Wait(new Obstacle(ObstacleKind.Unready, ring.AppliedRing) { Reason = $"the holder of a value of '{rule.Name}' is expiring" });
                break;
            case var step:
                Invariant.Require(step is ClaimStep.Scan, $"key '{gain.Key}' gains one value twice at slot {steps.Slot}");
                steps.NeedsClaimCalls = true;
                steps.Refuse(Ambiguous(steps, rule), ring.AppliedRing.Contract, method, gain.Key);
                break;
        }

        AskedKey Ask(string key)
        {
            steps.Expire(ring, key);
            return new AskedKey(
                key, UniqueLookups.HoldingOf(key, rule, gain.Hash, ring.AppliedRing.Tables, ring.AppliedRing.Expiry, ring.At.LogTime));
        }
    }

    /// <returns>False if that has stopped the steps.</returns>
    private static bool TryRead(StepRunner steps, RingSteps ring, UniqueRule rule, string hash, out RingSteps? registry, out ValueClaim? claim)
    {
        claim = null;
        registry = EnterRegistry(steps, ring, rule);
        string key = KeyOf(ring, rule, hash);
        if (registry is null || !steps.TryVisit(registry, key))
        {
            return false;
        }

        if (registry.AppliedRing.States.Contains(key) && steps.Call(registry, Own(registry, UniqueContract.Owner), key, AnySpelling) is { } value)
        {
            claim = ClaimIn(value.Span);
        }

        return !steps.HasStopped;
    }

    private static RingSteps? EnterRegistry(StepRunner steps, RingSteps ring, UniqueRule rule)
    {
        if (FindRegistry(ring.AppliedRing) is not { } registry)
        {
            steps.NeedsClaimCalls = true;
            steps.Refuse(StoredResult.Rejected(
                steps.Slot,
                ProcedureResults.OtherLogCode,
                $"A procedure cannot take or look up a value of '{rule.Name}', because the ring '{UniqueContract.Name}' is not in the log of "
                + $"the ring '{ring.AppliedRing.Description.Ring}'. Send that command by itself or in a transaction, or restore both into one log."));
            return null;
        }

        // Until the backfill has ended, a value without a claim may still have a holder.
        if (!ring.WasEmpty && !UniqueLookups.HasEndedBackfill(rule, registry.Description.Group.Value, ring.AppliedRing.Tables))
        {
            string reason = $"the ring '{ring.AppliedRing.Description.Ring}' is still claiming the values of '{rule.Name}'; see 'dike status'";
            steps.Wait(new Obstacle(ObstacleKind.Unready, ring.AppliedRing) { Reason = reason });
            return null;
        }

        return steps.Enter(registry);
    }

    private static void Swap(StepRunner steps, RingSteps registry, string key, ValueClaim? claim, ValueClaim next)
    {
        if (claim is not null)
        {
            steps.Call(registry, Own(registry, UniqueContract.Release), key, Encode(UniqueContract.WriteClaim, (claim.Text, "")));
        }

        if (!steps.HasStopped)
        {
            steps.Call(registry, Own(registry, UniqueContract.Claim), key, Encode(UniqueContract.WriteClaim, (next.Text, "")));
        }
    }

    private static StoredResult Ambiguous(StepRunner steps, UniqueRule rule) => StoredResult.Rejected(
        steps.Slot,
        UniqueContract.AmbiguousCode,
        $"Several keys have this value of '{rule.Name}', or had it before the rule. Give all but one another value, and list the duplicates again.");

    private static string KeyOf(RingSteps ring, UniqueRule rule, string hash) =>
        new ValueName(ring.AppliedRing.Description.Ring, rule.Name, hash).Key;

    /// <summary>The activity of a ring knows a method by its instance.</summary>
    private static MethodContract Own(RingSteps registry, MethodContract method) => registry.AppliedRing.Contract.Find(method.Tag)!;

    private static ReadOnlyMemory<byte> Encode<T>(Encode<T> encode, T value)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new MemoryPackWriter<ArrayBufferWriter<byte>>(ref output, UntouchedStates.Writer);
        encode(ref writer, value);
        writer.Flush();
        return output.WrittenMemory;
    }
}
