namespace Dike;

/// <summary>The matches of a look-up from an offset on.</summary>
/// <typeparam name="T">A key, or a key with a query's result.</typeparam>
/// <param name="Items">As many as the limit, unless this is the last page or the query has rejected some keys.</param>
/// <param name="TotalCount">The number of all matches, including those that the query would reject. Null unless it was asked for.</param>
/// <param name="NextCursor">Lets <c>ToKeyPageAsync</c> continue after this page. Null on the last page, and for all but a look-up.</param>
public sealed record DikeOffsetPage<T>(IReadOnlyList<T> Items, long? TotalCount, string? NextCursor);
