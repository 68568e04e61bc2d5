namespace Dike.Client;

/// <summary>Reads <c>dike.unique</c> for claims that no key needs any more.</summary>
internal static class UniqueSweep
{
    /// <summary>Removes what is out of date in all partitions.</summary>
    public static async Task RunAsync(UniqueCalls calls)
    {
        RingRoute registry = await calls.RegistryAsync().ConfigureAwait(false);
        await foreach (ScanPage<string?> page in RingWalk.PagesAsync<ScanPage<string?>>(calls, registry, ReadAsync).ConfigureAwait(false))
        {
            await SweepAsync(calls, page).ConfigureAwait(false);
        }
    }

    /// <returns>The key after which the next page begins, or null at the end.</returns>
    public static async Task<string?> SweepPageAsync(UniqueCalls calls, int partition, string after)
    {
        RingRoute registry = await calls.RegistryAsync().ConfigureAwait(false);
        (ScanPage<string?> page, string? next) = await ReadAsync(calls, new WalkPlace(registry, partition, after)).ConfigureAwait(false);
        await SweepAsync(calls, page).ConfigureAwait(false);
        return next;
    }

    private static async Task<(ScanPage<string?> Page, string? After)> ReadAsync(UniqueCalls calls, WalkPlace place)
    {
        ScanPage<string?> page = await calls.ReadClaimsAsync(place.Ring, place.Partition, "", place.After).ConfigureAwait(false);
        return (page, page.GoesOnAfter);
    }

    private static async Task SweepAsync(UniqueCalls calls, ScanPage<string?> page)
    {
        // To prove that a ring is gone takes a while, so each ring of the page is looked up once.
        Dictionary<string, RingRoute?> rings = [];
        foreach (string name in page.Items.Select(claim => ValueName.Parse(claim.Key)?.Ring).OfType<string>().Distinct())
        {
            rings[name] = await calls.Renew().RingUnlessDeletedAsync(name).ConfigureAwait(false);
        }

        List<CrowdedRule?> crowded = await calls
            .ForEachAsync(page.Items, (own, claim) => SweepAsync(own, claim.Key, claim.Item, rings)).ConfigureAwait(false);

        // This settles the rule's claims on later pages too, so a sweep scans a ring once for each rule.
        foreach (CrowdedRule rule in crowded.OfType<CrowdedRule>().DistinctBy(one => (one.Ring.Name, one.Name)))
        {
            await new DuplicateSearch(calls.Renew(), rule.Ring, rule.Name).SettleCrowdsAsync().ConfigureAwait(false);
        }
    }

    /// <returns>The claim's rule, if only a scan can tell whether the claim is still needed.</returns>
    private static async Task<CrowdedRule?> SweepAsync(UniqueCalls calls, string key, string? owner, Dictionary<string, RingRoute?> rings)
    {
        if (owner is null)
        {
            return null;
        }

        if (ValueName.Parse(key) is not { } name)
        {
            await new ManualClaims(calls).SweepAsync(key, owner).ConfigureAwait(false);
            return null;
        }

        if ((calls.Shell.Ring(name.Ring) ?? rings[name.Ring]) is not { } ring)
        {
            await calls.ReleaseAsync(key, owner).ConfigureAwait(false);
            return null;
        }

        var claim = ValueClaim.Parse(owner);
        string[] holders = await new DeclaredValue(calls, ring, name).TrimAsync(claim).ConfigureAwait(false);
        return ClaimRules.MayBeUnused(claim, holders) ? new CrowdedRule(ring, name.Rule) : null;
    }

    private sealed record CrowdedRule(RingRoute Ring, string Name);
}
