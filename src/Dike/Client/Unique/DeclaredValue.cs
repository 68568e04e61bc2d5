using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// One value of a <see cref="DikeUniqueAttribute"/>. Its <see cref="ValueClaim"/> only says which keys to ask, and their states decide.
/// So a key that is forgotten, erased or changed frees its value at once, whenever its claim is removed.
/// </summary>
internal sealed class DeclaredValue(UniqueCalls calls, RingRoute ring, ValueName name)
{
    private string Unsettled => $"A transaction on a value of '{name.Rule}' has not ended; see 'dike transactions'.";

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

            // An earlier leader has claimed it, or the transaction gives it to two keys.
            if (claim.IsCrowded || claim.Stamp == stamp)
            {
                return claim.Keys.FirstOrDefault() == key;
            }

            (string Key, UniqueHolding Is)[] others = await AskAsync(claim.Keys.Where(other => other != key)).ConfigureAwait(false);
            if (others.Any(other => other.Is.LockedBy == stamp ? other.Is.WillHold : other.Is.Holds && !MayChange(other.Is, claim)))
            {
                return false;
            }

            if (others.Any(other => other.Is.LockedBy != stamp && MayChange(other.Is, claim)))
            {
                await calls.PauseAsync(Unsettled).ConfigureAwait(false);
                continue;
            }

            // A key that hands the value over stays in the claim, because the transaction may still abort.
            string[] keys = [key, .. HoldersIn(others)];
            if (await calls.TrySwapAsync(name.Key, claim.Text, new ValueClaim(stamp, keys).Text).ConfigureAwait(false))
            {
                return true;
            }
        }

        return true;
    }

    /// <summary>Adds a key to the claim that held the value before the rule was in force.</summary>
    /// <returns>Whether other keys hold it too.</returns>
    public async Task<bool> AdoptAsync(string key)
    {
        while (!await calls.TryClaimAsync(name.Key, new ValueClaim(calls.NewStamp(), [key]).Text).ConfigureAwait(false))
        {
            if (await ReadAsync().ConfigureAwait(false) is not { } claim)
            {
                continue;
            }

            if (claim.IsCrowded || (claim.Keys is [var only] && only == key))
            {
                return claim.IsCrowded;
            }

            (string Key, UniqueHolding Is)[] all = await AskAsync(claim.Keys.Union([key])).ConfigureAwait(false);
            string[] holders = HoldersIn(all);
            if (all.Any(one => one.Is.IsGaining(claim.Stamp)))
            {
                await calls.PauseAsync(Unsettled).ConfigureAwait(false);
            }
            else if (holders.Length == 0
                || await calls.TrySwapAsync(name.Key, claim.Text, ValueClaim.Of(calls.NewStamp(), holders).Text).ConfigureAwait(false))
            {
                return holders.Length > 1;
            }
        }

        return false;
    }

    /// <summary>The key that holds the value, or null.</summary>
    /// <exception cref="CommandRejectedException">Several do.</exception>
    public async Task<string?> OwnerAsync()
    {
        ValueClaim? claim = await ReadAsync().ConfigureAwait(false);
        while (claim is not null)
        {
            string[] holders = await HoldersAsync(claim).ConfigureAwait(false);
            if (holders.Length > 1)
            {
                throw new CommandRejectedException(
                    UniqueContract.AmbiguousCode,
                    $"Several keys had this value before '{name.Rule}' was declared unique. Give all but one of them another value.",
                    CommandId.None,
                    "The look-up");
            }

            // The value may have moved to a key that the claim did not have yet.
            ValueClaim? next = holders.Length == 0 ? await ReadAsync().ConfigureAwait(false) : null;
            if (next is null || next.Stamp == claim.Stamp)
            {
                return holders.FirstOrDefault();
            }

            claim = next;
        }

        return null;
    }

    /// <summary>The keys that hold the value, once no transaction is about to change that.</summary>
    public async Task<string[]> HoldersAsync(ValueClaim claim)
    {
        if (claim.IsCrowded)
        {
            return await ScanAsync().ConfigureAwait(false);
        }

        while (true)
        {
            (string Key, UniqueHolding Is)[] all = await AskAsync(claim.Keys).ConfigureAwait(false);
            if (!all.Any(one => one.Is.IsLosing || one.Is.IsGaining(claim.Stamp)))
            {
                return HoldersIn(all);
            }

            await calls.PauseAsync(Unsettled).ConfigureAwait(false);
        }
    }

    /// <summary>Removes the claim after a key has lost the value. A crowded one is left to the sweep, because it takes a scan.</summary>
    public async Task ReleaseAsync()
    {
        if (await ReadAsync().ConfigureAwait(false) is { IsCrowded: false } claim)
        {
            await TrimAsync(claim).ConfigureAwait(false);
        }
    }

    /// <summary>Takes the keys that do not hold the value out of its claim.</summary>
    /// <returns>Those that do.</returns>
    public async Task<string[]> TrimAsync(ValueClaim claim)
    {
        string[] holders = await HoldersAsync(claim).ConfigureAwait(false);
        UniqueCalls next = calls.Renew();
        if (holders.Length == 0)
        {
            await next.ReleaseAsync(name.Key, claim.Text).ConfigureAwait(false);
        }
        else if (ValueClaim.Of(calls.NewStamp(), holders) is var trimmed && trimmed.Keys.Length != claim.Keys.Length)
        {
            await next.TrySwapAsync(name.Key, claim.Text, trimmed.Text).ConfigureAwait(false);
        }

        return holders;
    }

    /// <summary>Whether the key's answer may be out of date for a caller, or is about to be for the claim.</summary>
    private static bool MayChange(UniqueHolding holding, ValueClaim claim) =>
        !holding.HasRule || holding.IsGaining(claim.Stamp) || holding is { IsLosing: true, IsInDoubt: true };

    private static string[] HoldersIn((string Key, UniqueHolding Is)[] all) => [.. all.Where(one => one.Is.Holds).Select(one => one.Key)];

    private async Task<ValueClaim?> ReadAsync() =>
        await calls.OwnerAsync(name.Key).ConfigureAwait(false) is { } text ? ValueClaim.Parse(text) : null;

    private Task<(string Key, UniqueHolding Is)[]> AskAsync(IEnumerable<string> keys) => Task.WhenAll(keys.Select(async key =>
    {
        var question = new UniqueQuestion(UniqueTopic.Holding, name.Rule) { Hash = name.Hash };
        return (key, Payloads.Decode(await calls.AskAsync(ring, key, question).ConfigureAwait(false), UniqueHolding.Read));
    }));

    private async Task<string[]> ScanAsync()
    {
        List<string> holders = [];
        for (int partition = 0; partition < ring.Partitions.Length; partition++)
        {
            var question = new UniqueQuestion(UniqueTopic.Values, name.Rule) { Hash = name.Hash };
            do
            {
                ValuePage page = await ValuePage.ReadAsync(calls.Renew(), ring, partition, question).ConfigureAwait(false);
                holders.AddRange(page.Values.Select(value => value.Key));
                question = question with { After = page.Last };
            }
            while (question.After.Length > 0);
        }

        return [.. holders];
    }
}
