using Dike.Client;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Answers an <see cref="OwnerQuestion"/>. The claim, its keys and the query are read at one slot. It never waits or scans: whatever
/// <see cref="ClaimRules.Find"/> cannot decide at once is left to the caller.
/// </summary>
internal static class OwnerReads
{
    public static StoredResult Run(Call call, AppliedRing applier, long utcTicks, ApplyOutputs outputs)
    {
        Scan scan = call.Scan!;
        OwnerAnswer answer;
        try
        {
            answer = UniqueRule.Find(applier.Contract.UniqueRules, scan.Owner!.RuleId) is not { } rule ? new(OwnerFinding.Unsettled)
                : scan.ReadsClaim ? FindByClaim(call, rule, applier, utcTicks)
                : Confirm(call.Key, rule, scan.Owner!.Hash, applier, utcTicks);
        }
        catch (GroupHaltedException unreadable) when (unreadable.InnerException is not null)
        {
            // The caller's own question to that key fails, and names it.
            answer = new(OwnerFinding.Unsettled);
        }

        if (answer.Finding == OwnerFinding.Owned && scan.NamesMethod)
        {
            // Like a query of one key, it keeps the machine in the cache.
            StoredResult result = ChosenKeyReads.Run(call with { Scan = null }, new ChosenKeys([answer.Key]), applier, utcTicks, outputs);
            if (result.Status != CallStatus.Done)
            {
                return result;
            }

            answer = answer with { Outcome = result.Value };
        }

        return StoredResult.Done(applier.Applied, Payloads.Encode(answer.Write));
    }

    private static OwnerAnswer Confirm(string key, UniqueRule rule, string hash, AppliedRing applier, long utcTicks) =>
        UniqueLookups.HoldingOf(key, rule, hash, applier.Tables, applier.Expiry, utcTicks).Holds && !applier.IsGone(key, utcTicks)
            ? new(OwnerFinding.Owned, key)
            : new(OwnerFinding.Unsettled);

    private static OwnerAnswer FindByClaim(Call call, UniqueRule rule, AppliedRing applier, long utcTicks)
    {
        OwnerQuestion question = call.Scan!.Owner!;
        if (question.IsForbidden || LocalClaims.FindRegistry(applier) is not { } registry)
        {
            return new(OwnerFinding.Unavailable);
        }

        string claimKey = new ValueName(applier.Description.Ring, rule.Name, question.Hash).Key;
        if (question.Rule != rule.Name || registry.IsClosed || registry.Transactions.IsLocked(claimKey)
            || !UniqueLookups.IsClaimed(rule, registry.Description.Group.Value, applier.Tables))
        {
            return new(OwnerFinding.Unsettled);
        }

        StoredResult stored = registry.Query(LocalClaims.AsReadOfClaim(call), claimKey, utcTicks);
        if (stored.Status != CallStatus.Done)
        {
            return new(OwnerFinding.Unsettled);
        }

        if (LocalClaims.ClaimIn(stored.Value.Span) is not { } claim)
        {
            return new(OwnerFinding.Free);
        }

        AskedKey[] asked = Array.ConvertAll(
            claim.Keys, key => new AskedKey(key, UniqueLookups.HoldingOf(key, rule, question.Hash, applier.Tables, applier.Expiry, utcTicks)));
        return ClaimRules.Find(claim, asked) switch
        {
            ClaimStep.Found { Holders: [] } => new(OwnerFinding.Free),

            // A query must not miss a transaction that callers may have seen.
            ClaimStep.Found { Holders: [var owner] } when !call.Scan.NamesMethod || applier.Transactions.HolderOf(owner) is not { IsInDoubt: true } =>
                new(OwnerFinding.Owned, owner),
            _ => new(OwnerFinding.Unsettled),
        };
    }
}
