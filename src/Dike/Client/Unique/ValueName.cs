namespace Dike.Client;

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
