using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// One piece of work on one value of a <see cref="DikeUniqueAttribute"/>. It reads the <see cref="ValueClaim"/>, asks its keys, and carries out
/// what <see cref="ClaimRules"/> decide. The keys' states count, so a key that is forgotten, erased or changed frees its value at once.
/// </summary>
internal sealed class DeclaredValue(UniqueCalls calls, RingRoute ring, ValueName name)
{
    /// <summary>More than the keys of a transaction, so among so many holders some keep the value.</summary>
    private const int MostScanned = 1_024;

    private bool _hasAwaitedScan;

    /// <summary>Claims the value for a key that a prepared transaction gives it to.</summary>
    /// <returns>False if another key holds it, and keeps it.</returns>
    public async Task<bool> TryClaimAsync(string key, string stamp)
    {
        while (!await calls.TryClaimAsync(name.Key, new ValueClaim(stamp, [key]).Text).ConfigureAwait(false))
        {
            if (await ReadAsync().ConfigureAwait(false) is not { } claim)
            {
                continue;
            }

            ClaimStep step = await DecideAsync(claim, TakeAsync).ConfigureAwait(false);
            if (step is ClaimStep.Refuse)
            {
                return false;
            }

            if (await TryCarryOutAsync(claim, step).ConfigureAwait(false))
            {
                return true;
            }
        }

        return true;

        async Task<ClaimStep> TakeAsync(ValueClaim known) =>
            ClaimRules.Take(known, await AskAsync(ClaimRules.AskedToTake(known, key)).ConfigureAwait(false), key, stamp);
    }

    /// <summary>Adds keys to the claim that held the value before the rule was in force.</summary>
    /// <returns>Whether several keys may hold it.</returns>
    public async Task<bool> AdoptAsync(string[] holders)
    {
        string? firstStamp = null;
        while (!await calls.TryClaimAsync(name.Key, ValueClaim.Of(calls.NewStamp(), holders).Text).ConfigureAwait(false))
        {
            if (await ReadAsync().ConfigureAwait(false) is not { } claim)
            {
                continue;
            }

            // A crowded claim needs only a new stamp, from any writer. So the partitions do not queue up for a value that all of them hold.
            firstStamp ??= claim.Stamp;
            if (claim.IsCrowded && claim.Stamp != firstStamp)
            {
                return true;
            }

            AskedKey[] asked = await AskAsync(ClaimRules.AskedToAdopt(claim, holders)).ConfigureAwait(false);
            ClaimStep step = ClaimRules.Adopt(claim, asked, holders, calls.NewStamp());
            if (await TryCarryOutAsync(claim, step).ConfigureAwait(false))
            {
                return step is ClaimStep.Replace { Next.IsShared: true };
            }
        }

        return holders.Length > 1;
    }

    /// <summary>The key that holds the value, or null.</summary>
    /// <exception cref="CommandRejectedException">Several do.</exception>
    public async Task<string?> OwnerAsync()
    {
        string[] holders = await HoldersAsync(await ReadAsync().ConfigureAwait(false)).ConfigureAwait(false);
        if (holders.Length > 1)
        {
            throw new CommandRejectedException(
                UniqueContract.AmbiguousCode,
                $"Several keys had this value before '{name.Rule}' was declared unique. Give all but one of them another value.",
                CommandId.None,
                "The look-up");
        }

        return holders.FirstOrDefault();
    }

    /// <summary>The keys that hold the value, once no transaction is about to change that. Of a crowd, only some.</summary>
    public async Task<string[]> HoldersAsync(ValueClaim? claim)
    {
        while (claim is not null)
        {
            ClaimStep step = await DecideAsync(claim, FindAsync).ConfigureAwait(false);
            if (step is ClaimStep.Found { Holders.Length: > 0 } found)
            {
                return found.Holders;
            }

            if (step is ClaimStep.Wait)
            {
                await PauseAsync().ConfigureAwait(false);
            }

            // Without a holder, the value may have moved to a key that the claim did not have yet.
            ValueClaim? next = await ReadAsync().ConfigureAwait(false);
            claim = step is ClaimStep.Found && next?.Stamp == claim.Stamp ? null : next;
        }

        return [];

        async Task<ClaimStep> FindAsync(ValueClaim known) => ClaimRules.Find(known, await AskAsync(known.Keys).ConfigureAwait(false));
    }

    /// <summary>Takes keys that have lost the value out of its claim.</summary>
    public async Task ReleaseAsync(string[] losers) =>
        await TrimAsync(await ReadAsync().ConfigureAwait(false), losers).ConfigureAwait(false);

    /// <summary>Takes all keys that do not hold the value out of its claim.</summary>
    /// <returns>Those that do.</returns>
    public Task<string[]> TrimAsync(ValueClaim claim) => TrimAsync(claim, claim.Keys);

    /// <summary>Replaces a crowded claim by what a scan has found. If the claim has changed since, the next scan tries again.</summary>
    public Task<bool> TrySettleAsync(ValueClaim claim, ValueClaim found) => TryCarryOutAsync(claim, ClaimRules.Settle(claim, found));

    private async Task<string[]> TrimAsync(ValueClaim? claim, string[] suspects)
    {
        while (claim is not null && claim.Keys.Intersect(suspects).Any())
        {
            AskedKey[] asked = await AskAsync(ClaimRules.AskedToTrim(claim, suspects)).ConfigureAwait(false);
            if (await TryCarryOutAsync(claim, ClaimRules.Trim(claim, asked, calls.NewStamp())).ConfigureAwait(false))
            {
                return ClaimRules.HoldersIn(asked);
            }

            claim = await ReadAsync().ConfigureAwait(false);
        }

        return [];
    }

    /// <summary>Gives any step but <see cref="ClaimStep.Scan"/>.</summary>
    private async Task<ClaimStep> DecideAsync(ValueClaim claim, Func<ValueClaim, Task<ClaimStep>> decide)
    {
        ClaimStep step = await decide(claim).ConfigureAwait(false);
        if (step is not ClaimStep.Scan)
        {
            return step;
        }

        if (!_hasAwaitedScan)
        {
            await calls.Shell.CrowdScans.WaitAsync(calls, ring, name.Rule).ConfigureAwait(false);
            _hasAwaitedScan = true;
            return new ClaimStep.Wait();
        }

        // The shared scan has not helped: this client may not write claims, or the transaction takes the value from all witnesses.
        step = await decide(await ScanAsync(claim).ConfigureAwait(false)).ConfigureAwait(false);
        return step is ClaimStep.Scan ? new ClaimStep.Wait() : step;
    }

    /// <returns>False if the claim must be read again.</returns>
    private async Task<bool> TryCarryOutAsync(ValueClaim claim, ClaimStep step)
    {
        switch (step)
        {
            case ClaimStep.Keep:
                return true;
            case ClaimStep.Replace { Next.IsEmpty: true }:
                return await calls.TryReleaseAsync(name.Key, claim.Text).ConfigureAwait(false);
            case ClaimStep.Replace replace:
                return await calls.TrySwapAsync(name.Key, claim.Text, replace.Next.Text).ConfigureAwait(false);
            default:
                ClaimInvariant.Require(step is ClaimStep.Wait, "an answer is carried out like a step");
                await PauseAsync().ConfigureAwait(false);
                return false;
        }
    }

    private Task PauseAsync() => calls.PauseAsync($"A transaction on a value of '{name.Rule}' has not ended; see 'dike transactions'.");

    private async Task<ValueClaim?> ReadAsync() =>
        await calls.OwnerAsync(name.Key).ConfigureAwait(false) is { } text ? ValueClaim.Parse(text) : null;

    private Task<AskedKey[]> AskAsync(string[] keys) => Task.WhenAll(keys.Select(async key =>
    {
        var question = new UniqueQuestion(UniqueTopic.Holding, name.Rule) { Hash = name.Hash };
        return new AskedKey(key, Payloads.Decode(await calls.AskAsync(ring, key, question).ConfigureAwait(false), UniqueHolding.Read));
    }));

    /// <summary>The claim as it would be with all its holders.</summary>
    private async Task<ValueClaim> ScanAsync(ValueClaim claim)
    {
        List<string> holders = [];
        await foreach (ValuePage page in ValuePage.ReadAllAsync(calls, ring, name.Rule, name.Hash).ConfigureAwait(false))
        {
            holders.AddRange(page.Values.Select(value => value.Key));
            if (holders.Count > MostScanned)
            {
                return claim with { Keys = [.. holders] };
            }
        }

        return new ValueClaim(claim.Stamp, [.. holders]);
    }
}
