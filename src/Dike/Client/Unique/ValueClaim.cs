namespace Dike.Client;

/// <summary>
/// What <c>dike.unique</c> stores as the owner of a declared value. Unless it <see cref="IsCrowded"/>, every key that holds the value is among its
/// keys. A key in it may have lost the value, or never have got it.
/// </summary>
/// <param name="Stamp">Differs for each write, so a swap fails if the claim has changed since it was read.</param>
/// <param name="Keys">Under the stamp of a transaction, the first is the key that gains the value.</param>
internal sealed record ValueClaim(string Stamp, string[] Keys)
{
    public const int MostKeys = 32;

    /// <summary>How many holders a crowded claim names, so that most questions about its value need no scan.</summary>
    public const int Witnesses = 8;

    /// <summary>Differs from the seed of the partitions, or all witnesses would be in the first.</summary>
    private const long SampleSeed = 1;

    /// <summary>Whether the value had more than <see cref="MostKeys"/> holders from before its rule. Only a scan finds them all.</summary>
    public bool IsCrowded { get; init; }

    /// <summary>Whether several keys may hold the value.</summary>
    public bool IsShared => IsCrowded || Keys.Length > 1;

    /// <summary>Whether no key can hold the value. Such a claim is removed, and never stored.</summary>
    public bool IsEmpty => !IsCrowded && Keys.Length == 0;

    /// <summary>The witnesses of a crowded claim are in its first word, because release 0.5 takes any further words for all holders.</summary>
    public string Text
    {
        get
        {
            ClaimInvariant.Require(!IsEmpty, "a claim without keys is stored");
            return IsCrowded
                ? string.Join(',', Keys.Select(key => Escape(key).Replace(",", "%2C", StringComparison.Ordinal)).Prepend(Stamp))
                : string.Join(' ', Keys.Select(Escape).Prepend(Stamp));
        }
    }

    public static ValueClaim Of(string stamp, IEnumerable<string> holders) => new ValueClaim(stamp, []).With(holders);

    public static ValueClaim Parse(string text)
    {
        bool isCrowded = !text.Contains(' ', StringComparison.Ordinal);
        string[] fields = text.Split(isCrowded ? ',' : ' ');
        return new(fields[0], Array.ConvertAll(fields[1..], Unescape)) { IsCrowded = isCrowded };
    }

    /// <summary>Adds holders. The witnesses are a sample by hash, so they outlast a cleanup that goes through the keys in order.</summary>
    public ValueClaim With(IEnumerable<string> holders)
    {
        string[] keys = [.. Keys.Union(holders)];
        if (!IsCrowded && keys.Length <= MostKeys)
        {
            return this with { Keys = keys };
        }

        return this with { Keys = [.. keys.OrderBy(key => KeyRing.Hash(key, SampleSeed)).Take(Witnesses)], IsCrowded = true };
    }

    private static string Escape(string key) => key.Replace("%", "%25", StringComparison.Ordinal).Replace(" ", "%20", StringComparison.Ordinal);

    private static string Unescape(string field) => field
        .Replace("%2C", ",", StringComparison.Ordinal)
        .Replace("%20", " ", StringComparison.Ordinal)
        .Replace("%25", "%", StringComparison.Ordinal);
}
