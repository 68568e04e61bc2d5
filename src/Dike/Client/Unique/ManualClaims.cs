using Dike.Uniqueness;

namespace Dike.Client;

/// <summary>
/// Frees the values that were claimed by hand for keys which no longer exist. It adds no command to a program's transaction, because a repeat
/// under an idempotency key must equal the call of an earlier release.
/// </summary>
internal sealed class ManualClaims(UniqueCalls calls)
{
    /// <summary>Begins the owner of a value while it is being freed. A stamp and the link follow, each after a line break.</summary>
    private const string Freeing = "dike.unique is freeing this value\n";

    /// <summary>How often a call is sent again, because other callers free the same value.</summary>
    private const int MostRepeats = 3;

    /// <summary>Sends a call that claims, and sends it again if a value was only taken by a key that is gone.</summary>
    /// <param name="claims">Its claims.</param>
    /// <param name="hasOneTry">Whether its id or idempotency key keeps a rejection, so that the values are freed first.</param>
    /// <param name="send">Sends it.</param>
    public async Task SendAsync(ManualClaim[] claims, bool hasOneTry, Func<Task> send)
    {
        if (hasOneTry)
        {
            await FindTakenAsync(claims).ConfigureAwait(false);
        }

        for (int repeats = hasOneTry ? MostRepeats : 0; ; repeats++)
        {
            try
            {
                await send().ConfigureAwait(false);
                break;
            }
            catch (CommandRejectedException refusal) when (claims.Any(claim => UniqueContract.SetOf(claim.Value) == refusal.UniqueName))
            {
                ManualClaim[]? taken = await FindTakenAsync(claims).ConfigureAwait(false);
                if (taken is [] && repeats < MostRepeats)
                {
                    continue;
                }

                // The node shortens the key that it names, so sets with long names can look alike.
                if (taken is [var first, ..] && !taken.Any(claim => UniqueContract.SetOf(claim.Value) == refusal.UniqueName))
                {
                    refusal.UniqueName = UniqueContract.SetOf(first.Value);
                }

                throw;
            }
        }

        foreach (ManualClaim claim in claims.Where(claim => claim.Rings.Length > 0))
        {
            _ = LinkAsync(claim);
        }
    }

    /// <summary>The owner that is stored for a value, or null if that key is gone.</summary>
    public async Task<string?> ConfirmAsync(string value, string owner)
    {
        try
        {
            ManualClaim? linked = await FindLinkAsync(value, owner).ConfigureAwait(false);
            return linked is null || await ExistsAsync(linked).ConfigureAwait(false) ? linked?.Owner ?? owner : null;
        }
        catch (DikeAccessDeniedException)
        {
            return owner;
        }
    }

    /// <summary>Looks at one key of <c>dike.unique</c>.</summary>
    public async Task SweepAsync(string key, string owner)
    {
        if (owner.StartsWith(Freeing, StringComparison.Ordinal))
        {
            await FreeAsync(key, owner).ConfigureAwait(false);
        }
        else if (ManualClaim.LinkedBy(key) is { } value && ManualClaim.OfLink(value, owner) is var linked)
        {
            bool isOwned = await calls.OwnerAsync(value, linked.Spelling).ConfigureAwait(false) == linked.Owner;
            await (isOwned ? FreeAsync(value, linked.Owner) : calls.ReleaseAsync(key, owner)).ConfigureAwait(false);
        }
    }

    /// <summary>Frees the values whose owners are gone.</summary>
    /// <returns>The claims whose values stay taken, or null if that cannot be found out.</returns>
    private async Task<ManualClaim[]?> FindTakenAsync(ManualClaim[] claims)
    {
        try
        {
            bool[] isTaken = await Task.WhenAll(claims.Select(IsTakenAsync)).ConfigureAwait(false);
            return [.. claims.Where((_, index) => isTaken[index])];
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException)
        {
            return null;
        }

        async Task<bool> IsTakenAsync(ManualClaim claim) => await calls.OwnerAsync(claim.Value, claim.Spelling).ConfigureAwait(false) is { } owner
            && owner != claim.Owner && !await FreeAsync(claim.Value, owner).ConfigureAwait(false);
    }

    /// <summary>
    /// The owner may be created again meanwhile, and claim its value without changing it. So the value first gets an owner that refuses all
    /// claims, and then the key is looked for once more. Any client that meets such an owner finishes these steps.
    /// </summary>
    /// <returns>Whether the value may have another owner, or none, by now.</returns>
    private async Task<bool> FreeAsync(string value, string owner)
    {
        if (await FindLinkAsync(value, owner).ConfigureAwait(false) is not { } linked)
        {
            return false;
        }

        if (owner == linked.Owner)
        {
            if (await ExistsAsync(linked).ConfigureAwait(false))
            {
                return false;
            }

            owner = $"{Freeing}{calls.NewStamp()}\n{linked.Link}";
            if (!await calls.TrySwapAsync(value, linked.Owner, owner, linked.Spelling).ConfigureAwait(false))
            {
                return true;
            }
        }

        if (await ExistsAsync(linked).ConfigureAwait(false))
        {
            await calls.TrySwapAsync(value, owner, linked.Owner, linked.Spelling).ConfigureAwait(false);
        }
        else
        {
            await calls.ReleaseAsync(linked.LinkKey, linked.Link).ConfigureAwait(false);
            await calls.ReleaseAsync(value, owner, linked.Spelling).ConfigureAwait(false);
        }

        return true;
    }

    private async Task<ManualClaim?> FindLinkAsync(string value, string owner)
    {
        string? link = owner.StartsWith(Freeing, StringComparison.Ordinal)
            ? owner.Split('\n', 3).ElementAtOrDefault(2)
            : await calls.OwnerAsync(ManualClaim.LinkKeyOf(value, owner)).ConfigureAwait(false);
        return link is null ? null : ManualClaim.OfLink(value, link);
    }

    /// <summary>A ring that is missing may be about to be restored, so its keys count as existing.</summary>
    private async Task<bool> ExistsAsync(ManualClaim claim)
    {
        foreach (string name in claim.Rings)
        {
            if (await calls.FindRingAsync(name).ConfigureAwait(false) is not { } ring
                || await calls.ExistsAsync(ring, claim.Owner).ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    private async Task LinkAsync(ManualClaim claim)
    {
        try
        {
            var own = new UniqueCalls(calls.Shell, calls.Shell.Settings.Timeout, CancellationToken.None);
            await own.TryClaimAsync(claim.LinkKey, claim.Link).ConfigureAwait(false);
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException or ObjectDisposedException)
        {
            // The transaction has committed. Without its link, the value stays taken until the program releases it.
        }
    }
}
