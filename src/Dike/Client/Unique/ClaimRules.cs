namespace Dike.Client;

/// <summary>
/// Decides what becomes of a stored claim, from what its keys have answered. A <see cref="ClaimFlow"/> has the keys asked that a
/// method named <c>AskedTo…</c> gives, and the step carried out. A key gains a value only under a new stamp, so an answer that a key does not hold
/// the value stays true for as long as the claim is unchanged.
/// </summary>
internal static class ClaimRules
{
    /// <summary>More values are claimed side by side, because one after another they would outlast the timeout.</summary>
    private const int MostInOrder = 8;

    /// <summary>
    /// Divides the values of a transaction into rounds, of which each begins once the last has claimed all of its values. All transactions claim
    /// in one order, so none waits for one that waits for it. Large ones could, until one of them times out.
    /// </summary>
    public static T[][] Rounds<T>(IEnumerable<T> gains, Func<T, ValueName> nameOf)
    {
        T[] ordered = [.. gains.OrderBy(gain => PlaceOf(nameOf(gain)), StringComparer.Ordinal)];
        return [.. ordered.Chunk(ordered.Length > MostInOrder ? ordered.Length : 1)];

        static string PlaceOf(ValueName name) => $"{name.Ring} {name.Rule} {name.Hash}";
    }

    public static string[] AskedToTake(ValueClaim claim, string key) => Array.FindAll(claim.Keys, other => other != key);

    /// <summary>For a key that a prepared transaction gives the value to.</summary>
    /// <param name="claim">The stored claim.</param>
    /// <param name="others">See <see cref="AskedToTake"/>.</param>
    /// <param name="key">The key.</param>
    /// <param name="stamp">The transaction's stamp.</param>
    public static ClaimStep Take(ValueClaim claim, AskedKey[] others, string key, string stamp)
    {
        RequireAsked(AskedToTake(claim, key), others);

        // An earlier leader has claimed the value, or the transaction gives it to two keys.
        if (claim.Stamp == stamp)
        {
            ClaimInvariant.Require(!claim.IsCrowded, "a crowded claim has the stamp of a transaction");
            return claim.Keys[0] == key ? new ClaimStep.Keep() : new ClaimStep.Refuse();
        }

        if (others.Any(other => other.Is.LockedBy == stamp ? other.Is.WillHold : other.Is.Holds && !MayChange(other, claim)))
        {
            return new ClaimStep.Refuse();
        }

        if (others.Any(other => other.Is.LockedBy != stamp && MayChange(other, claim)))
        {
            return new ClaimStep.Wait();
        }

        if (claim.IsCrowded)
        {
            return new ClaimStep.Scan();
        }

        // A key that hands the value over stays in the claim, because the transaction may still abort.
        return Replace(claim, new ValueClaim(stamp, [key, .. HoldersIn(others)]), others);
    }

    /// <summary>No key if the claim is already that of the only holder.</summary>
    public static string[] AskedToAdopt(ValueClaim claim, string[] holders) => IsOfOnly(claim, holders) ? [] : AskedToTrim(claim, []);

    /// <summary>For keys that held the value before the rule was in force.</summary>
    /// <param name="claim">The stored claim.</param>
    /// <param name="asked">See <see cref="AskedToAdopt"/>.</param>
    /// <param name="holders">The keys.</param>
    /// <param name="stamp">A new stamp.</param>
    public static ClaimStep Adopt(ValueClaim claim, AskedKey[] asked, string[] holders, string stamp)
    {
        RequireAsked(AskedToAdopt(claim, holders), asked);
        if (IsOfOnly(claim, holders))
        {
            return new ClaimStep.Keep();
        }

        if (asked.Any(one => one.Is.IsGaining(claim.Stamp)))
        {
            return new ClaimStep.Wait();
        }

        // The new stamp voids every scan that has missed these keys, also where the claim names none of them.
        ValueClaim next = Trimmed(claim, asked, stamp).With(holders);
        ClaimInvariant.Require(next.IsCrowded || !holders.Except(next.Keys).Any(), "a claim leaves out a key that the backfill has found");
        return Replace(claim, next, asked);
    }

    /// <summary>The suspects in the claim, and its first key, because no new stamp may replace the one under which that is gaining.</summary>
    public static string[] AskedToTrim(ValueClaim claim, string[] suspects) =>
        [.. claim.Keys.Take(claim.IsCrowded ? 0 : 1).Union(claim.Keys.Intersect(suspects))];

    /// <summary>Takes the keys that do not hold the value out of the claim.</summary>
    /// <param name="claim">The stored claim.</param>
    /// <param name="asked">See <see cref="AskedToTrim"/>. The other keys stay.</param>
    /// <param name="stamp">A new stamp.</param>
    public static ClaimStep Trim(ValueClaim claim, AskedKey[] asked, string stamp)
    {
        RequireAsked(AskedToTrim(claim, []), asked);
        if (IsUnsettled(claim, asked))
        {
            return new ClaimStep.Wait();
        }

        return asked.All(one => one.Is.Holds) ? new ClaimStep.Keep() : Replace(claim, Trimmed(claim, asked, stamp), asked);
    }

    /// <summary>For a look-up.</summary>
    /// <param name="claim">The stored claim.</param>
    /// <param name="asked">All its keys.</param>
    public static ClaimStep Find(ValueClaim claim, AskedKey[] asked)
    {
        RequireAsked(claim.Keys, asked);
        if (IsUnsettled(claim, asked))
        {
            return new ClaimStep.Wait();
        }

        string[] holders = HoldersIn(asked);
        return claim.IsCrowded && holders.Length < 2 ? new ClaimStep.Scan() : new ClaimStep.Found(holders);
    }

    /// <summary>For a crowded claim, after a scan of the whole ring.</summary>
    /// <param name="claim">The claim that was stored before the scan began.</param>
    /// <param name="found">The holders that the scan has found, under a new stamp.</param>
    public static ClaimStep Settle(ValueClaim claim, ValueClaim found)
    {
        ClaimInvariant.Require(claim.IsCrowded, "a scan replaces a claim under which a key may be gaining");
        return found.IsCrowded && found.Keys.SequenceEqual(claim.Keys) ? new ClaimStep.Keep() : Replace(claim, found, []);
    }

    /// <summary>For a sweep: whether only a scan can tell if the claim is still needed, because none of its witnesses holds the value.</summary>
    public static bool MayBeUnused(ValueClaim claim, string[] holders) => claim.IsCrowded && holders.Length == 0;

    public static string[] HoldersIn(AskedKey[] asked) => [.. asked.Where(one => one.Is.Holds).Select(one => one.Key)];

    /// <summary>Whether the key's answer may be out of date for a caller, or is about to be for the claim.</summary>
    private static bool MayChange(AskedKey one, ValueClaim claim) =>
        !one.Is.HasRule || one.Is.IsGaining(claim.Stamp) || one.Is is { IsLosing: true, IsInDoubt: true };

    private static bool IsUnsettled(ValueClaim claim, AskedKey[] asked) => asked.Any(one => one.Is.IsLosing || one.Is.IsGaining(claim.Stamp));

    private static bool IsOfOnly(ValueClaim claim, string[] holders) => !claim.IsShared && claim.Keys.SequenceEqual(holders);

    private static ValueClaim Trimmed(ValueClaim claim, AskedKey[] asked, string stamp) =>
        claim with { Stamp = stamp, Keys = [.. claim.Keys.Except(asked.Where(one => !one.Is.Holds).Select(one => one.Key))] };

    private static ClaimStep.Replace Replace(ValueClaim claim, ValueClaim next, AskedKey[] asked)
    {
        ClaimInvariant.Require(next.Stamp != claim.Stamp, "a claim changes under its old stamp");
        ClaimInvariant.Require(next.IsCrowded || !HoldersIn(asked).Except(next.Keys).Any(), "a claim leaves out a key that holds its value");
        return new(next);
    }

    private static void RequireAsked(string[] keys, AskedKey[] asked)
    {
        ClaimInvariant.Require(!keys.Except(asked.Select(one => one.Key)).Any(), "a claim is judged without the answer of one of its keys");
        ClaimInvariant.Require(!asked.Any(one => one.Is.IsGaining(stamp: "")), "a key is about to gain a value without a transaction");
    }
}
