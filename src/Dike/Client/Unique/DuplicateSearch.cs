using Dike.Wire;

namespace Dike.Client;

/// <summary>Finds the values of one rule that several keys hold. One scan of the ring serves all crowded claims.</summary>
internal sealed class DuplicateSearch(UniqueCalls calls, RingRoute ring, string rule)
{
    /// <summary>Bounds the memory of a scan. More crowded claims take another one.</summary>
    private const int MostCrowds = 16_384;

    /// <summary>For each such value, all its keys. It changes no claim.</summary>
    public IAsyncEnumerable<string[]> ListAsync() => FindAsync(static (value, claim) => value.HoldersAsync(claim), ListCrowdsAsync);

    /// <summary>For each such value, two or more of its keys. It also takes the keys that have another value by now out of the claims.</summary>
    public IAsyncEnumerable<string[]> AuditAsync() => FindAsync(static (value, claim) => value.TrimAsync(claim), SettleAsync);

    /// <summary>Brings only the crowded claims up to date.</summary>
    public async Task SettleCrowdsAsync()
    {
        await foreach (string[] _ in FindAsync(static (_, _) => Task.FromResult<string[]>([]), SettleAsync).ConfigureAwait(false))
        {
            // Reading the sequence does the work.
        }
    }

    private async IAsyncEnumerable<string[]> FindAsync(
        Func<DeclaredValue, ValueClaim, Task<string[]>> holdersOfListed, Func<List<StoredClaim>, Task<List<string[]>>> holdersOfCrowds)
    {
        List<StoredClaim> crowds = [];
        RingRoute registry = await calls.RegistryAsync().ConfigureAwait(false);
        await foreach (List<StoredClaim> page in RingWalk.PagesAsync<List<StoredClaim>>(calls, registry, ReadSharedAsync).ConfigureAwait(false))
        {
            foreach (StoredClaim listed in page.Where(one => !one.Claim.IsCrowded))
            {
                string[] holders = await holdersOfListed(new DeclaredValue(calls.Renew(), ring, listed.Name), listed.Claim).ConfigureAwait(false);
                if (holders.Length > 1)
                {
                    yield return Sorted(holders);
                }
            }

            crowds.AddRange(page.Where(one => one.Claim.IsCrowded));
            foreach (string[] holders in await TakeCrowdsAsync(atLeast: MostCrowds).ConfigureAwait(false))
            {
                yield return holders;
            }
        }

        foreach (string[] holders in await TakeCrowdsAsync(atLeast: 1).ConfigureAwait(false))
        {
            yield return holders;
        }

        async Task<IEnumerable<string[]>> TakeCrowdsAsync(int atLeast)
        {
            if (crowds.Count < atLeast)
            {
                return [];
            }

            List<string[]> found = await holdersOfCrowds(crowds).ConfigureAwait(false);
            crowds.Clear();
            return found.Where(keys => keys.Length > 1).Select(Sorted);
        }

        static string[] Sorted(string[] keys) => [.. keys.Order(StringComparer.Ordinal)];
    }

    /// <summary>Of the rule's next claims, those that may have several holders.</summary>
    private async Task<(List<StoredClaim> Page, string? After)> ReadSharedAsync(UniqueCalls own, WalkPlace place)
    {
        string prefix = ValueName.PrefixOf(ring.Name, rule);
        ScanPage<string?> page = await own.ReadClaimsAsync(place.Ring, place.Partition, prefix, place.After).ConfigureAwait(false);
        List<StoredClaim> shared = [];
        foreach ((string key, string? owner) in page.Items)
        {
            if (ValueName.Parse(key) is { } name && key == prefix + name.Hash && ValueClaim.Parse(owner!) is { IsShared: true } claim)
            {
                shared.Add(new StoredClaim(name, claim));
            }
        }

        return (shared, page.GoesOnAfter);
    }

    private async Task<List<string[]>> ListCrowdsAsync(List<StoredClaim> crowds)
    {
        Dictionary<string, List<string>> found = crowds.ToDictionary(crowd => crowd.Name.Hash, _ => new List<string>());
        await foreach (ValuePage page in ValuePage.ReadAllAsync(calls, ring, rule).ConfigureAwait(false))
        {
            foreach (UniqueValue value in page.Values)
            {
                found.GetValueOrDefault(value.Hash)?.Add(value.Key);
            }
        }

        return crowds.ConvertAll(crowd => found[crowd.Name.Hash].ToArray());
    }

    /// <summary>It keeps only a claim for each value, so its memory does not grow with the holders.</summary>
    private async Task<List<string[]>> SettleAsync(List<StoredClaim> crowds)
    {
        Dictionary<string, ValueClaim> found = crowds.ToDictionary(crowd => crowd.Name.Hash, _ => new ValueClaim(calls.NewStamp(), []));
        await foreach (ValuePage page in ValuePage.ReadAllAsync(calls, ring, rule).ConfigureAwait(false))
        {
            foreach (IGrouping<string, UniqueValue> same in page.Values.Where(value => found.ContainsKey(value.Hash)).GroupBy(value => value.Hash))
            {
                found[same.Key] = found[same.Key].With(same.Select(value => value.Key));
            }
        }

        await calls.ForEachAsync(crowds, async (own, crowd) =>
        {
            await new DeclaredValue(own, ring, crowd.Name).SettleAsync(crowd.Claim, found[crowd.Name.Hash]).ConfigureAwait(false);
            return true;
        }).ConfigureAwait(false);
        return crowds.ConvertAll(crowd => found[crowd.Name.Hash].Keys);
    }

    private sealed record StoredClaim(ValueName Name, ValueClaim Claim);
}
