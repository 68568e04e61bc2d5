namespace Dike.Json;

/// <summary>Matches the names that a user types with those of a contract.</summary>
internal static class Names
{
    /// <summary>Ignores case, unless that is ambiguous.</summary>
    public static T? Find<T>(IEnumerable<T> items, Func<T, string> nameOf, string name)
        where T : class
    {
        T[] similar = [.. items.Where(item => nameOf(item).Equals(name, StringComparison.OrdinalIgnoreCase))];
        return similar is [T only] ? only : similar.FirstOrDefault(item => nameOf(item) == name);
    }
}
