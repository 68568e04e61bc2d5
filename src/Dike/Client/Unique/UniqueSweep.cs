namespace Dike.Client;

/// <summary>Reads <c>dike.unique</c> for claims that no key needs any more, and for values that several keys hold.</summary>
internal static class UniqueSweep
{
    /// <summary>Removes what is out of date in all partitions.</summary>
    public static async Task RunAsync(UniqueCalls calls)
    {
        RingRoute registry = await calls.RegistryAsync().ConfigureAwait(false);
        for (int partition = 0; partition < registry.Partitions.Length; partition++)
        {
            for (string? after = ""; after is not null;)
            {
                after = await SweepPageAsync(calls.Renew(), partition, after).ConfigureAwait(false);
            }
        }
    }

    /// <returns>The key after which the next page begins, or null at the end.</returns>
    public static async Task<string?> SweepPageAsync(UniqueCalls calls, int partition, string after)
    {
        RingRoute registry = await calls.RegistryAsync().ConfigureAwait(false);
        ScanPage<string?> page = await calls.ReadClaimsAsync(registry, partition, "", after).ConfigureAwait(false);

        // To prove that a ring is gone takes a while, so each ring of the page is looked up once.
        Dictionary<string, RingRoute?> rings = [];
        foreach (string name in page.Items.Select(claim => ValueName.Parse(claim.Key)?.Ring).OfType<string>().Distinct())
        {
            rings[name] = await calls.Renew().RingUnlessDeletedAsync(name).ConfigureAwait(false);
        }

        await calls.ForEachAsync(page.Items, async (own, claim) =>
        {
            await SweepAsync(own, claim.Key, claim.Item, rings).ConfigureAwait(false);
            return true;
        }).ConfigureAwait(false);
        return page.GoesOnAfter;
    }

    /// <summary>For each value of a rule that several keys hold, those keys.</summary>
    /// <param name="calls">Sends the calls.</param>
    /// <param name="ring">The ring of the keys.</param>
    /// <param name="rule">The rule.</param>
    /// <param name="trims">Whether it also takes the keys that have another value by now out of the claims.</param>
    public static async IAsyncEnumerable<IReadOnlyList<string>> FindDuplicatesAsync(UniqueCalls calls, RingRoute ring, UniqueRule rule, bool trims)
    {
        await calls.Shell.Readiness.WaitAsync(calls, ring, rule.Name, rule.Id).ConfigureAwait(false);
        RingRoute registry = await calls.RegistryAsync().ConfigureAwait(false);
        string prefix = ValueName.PrefixOf(ring.Name, rule.Name);
        for (int partition = 0; partition < registry.Partitions.Length; partition++)
        {
            for (string? after = ""; after is not null;)
            {
                ScanPage<string?> page = await calls.Renew().ReadClaimsAsync(registry, partition, prefix, after).ConfigureAwait(false);
                after = page.GoesOnAfter;
                foreach ((string key, string? owner) in page.Items)
                {
                    if (ValueName.Parse(key) is not { } name || ValueClaim.Parse(owner!) is not { Keys.Length: not 1 } claim)
                    {
                        continue;
                    }

                    var value = new DeclaredValue(calls.Renew(), ring, name);
                    string[] holders = await (trims ? value.TrimAsync(claim) : value.HoldersAsync(claim)).ConfigureAwait(false);
                    if (holders.Length > 1)
                    {
                        yield return [.. holders.Order(StringComparer.Ordinal)];
                    }
                }
            }
        }
    }

    private static async Task SweepAsync(UniqueCalls calls, string key, string? owner, Dictionary<string, RingRoute?> rings)
    {
        if (owner is null)
        {
            return;
        }

        if (ValueName.Parse(key) is not { } name)
        {
            await new ManualClaims(calls).SweepAsync(key, owner).ConfigureAwait(false);
        }
        else if ((calls.Shell.Ring(name.Ring) ?? rings[name.Ring]) is { } ring)
        {
            await new DeclaredValue(calls, ring, name).TrimAsync(ValueClaim.Parse(owner)).ConfigureAwait(false);
        }
        else
        {
            await calls.ReleaseAsync(key, owner).ConfigureAwait(false);
        }
    }
}
