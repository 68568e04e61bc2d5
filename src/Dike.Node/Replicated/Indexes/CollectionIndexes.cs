namespace Dike.Node.Replicated;

/// <summary>The indexes that the <see cref="IndexLimit"/> counts: those of collections.</summary>
internal static class CollectionIndexes
{
    /// <summary>In the collection of one index.</summary>
    public const int MostItems = 100_000;

    /// <summary>A line for each index of a collection, with its name and its paths. Null if there is none.</summary>
    public static string? Describe(IndexDefinition[] indexes)
    {
        IEnumerable<string> lines = indexes.Where(index => index.Collection >= 0)
            .Select(index => string.Join(' ', index.Members.Select(member => member.Path).Prepend(index.Name)));
        return string.Join('\n', lines) is { Length: > 0 } text ? text : null;
    }
}
