namespace Dike.Client;

/// <summary>
/// What <c>dike.unique</c> stores as the owner of a declared value. Every key that holds the value is among its keys, but a key in it may have
/// lost the value, or never have got it.
/// </summary>
/// <param name="Stamp">Differs for each transaction that claims, so a swap fails if the value was claimed again since it was read.</param>
/// <param name="Keys">The claimant first. None if more than <see cref="MostKeys"/> held the value when its rule was declared.</param>
internal sealed record ValueClaim(string Stamp, string[] Keys)
{
    public const int MostKeys = 32;

    /// <summary>Whether only a scan of the ring finds the holders.</summary>
    public bool IsCrowded => Keys.Length == 0;

    public string Text => string.Join(' ', Keys.Select(Escape).Prepend(Stamp));

    public static ValueClaim Of(string stamp, string[] holders) => new(stamp, holders.Length > MostKeys ? [] : holders);

    public static ValueClaim Parse(string text)
    {
        string[] words = text.Split(' ');
        return new(words[0], Array.ConvertAll(words[1..], Unescape));
    }

    private static string Escape(string key) => key.Replace("%", "%25", StringComparison.Ordinal).Replace(" ", "%20", StringComparison.Ordinal);

    private static string Unescape(string word) => word.Replace("%20", " ", StringComparison.Ordinal).Replace("%25", "%", StringComparison.Ordinal);
}

/// <summary>Names a declared value.</summary>
internal sealed record ValueName(string Ring, string Rule, string Hash)
{
    /// <summary>Its key in <c>dike.unique</c>. Those of values that are claimed by hand never end like this.</summary>
    public string Key => PrefixOf(Ring, Rule) + Hash;

    public static string PrefixOf(string ring, string rule) => $"{ring}/{rule}:";

    /// <summary>Null for a key of another kind.</summary>
    public static ValueName? Parse(string key)
    {
        int colon = key.Length - UniqueRule.HashLength - 1;
        if (colon < 0 || key[colon] != ':' || key.LastIndexOf('/', colon) is not (> 0 and int slash))
        {
            return null;
        }

        return new(key[..slash], key[(slash + 1)..colon], key[(colon + 1)..]);
    }
}
