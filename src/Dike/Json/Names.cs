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

    /// <summary>Also finds <c>AwaitingApproval</c> by <c>awaiting-approval</c>. Only for C# names: rings may differ by just a hyphen.</summary>
    public static T? FindIdentifier<T>(T[] all, Func<T, string> nameOf, string name)
        where T : class
    {
        return Find(all, nameOf, name)
            ?? (Array.FindAll(all, item => Bare(nameOf(item)).Equals(Bare(name), StringComparison.OrdinalIgnoreCase)) is [T only] ? only : null);
    }

    // The first character stays, so that -1 is not the name _1.
    private static string Bare(string name) => string.Concat(name.Where((letter, index) => index == 0 || letter is not ('-' or '_')));
}
