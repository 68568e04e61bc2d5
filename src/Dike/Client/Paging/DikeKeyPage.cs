namespace Dike;

/// <summary>Some keys of a ring, in ordinal order or in that of an index.</summary>
/// <typeparam name="T">A key, or a key with a query's result.</typeparam>
/// <param name="Items">As many as the limit, unless this is the last page or they would take over 8 MiB.</param>
/// <param name="NextCursor">Asks for the next page; null on the last one. It is safe in a URL, and does not hide the page's last entry.</param>
public sealed record DikeKeyPage<T>(IReadOnlyList<T> Items, string? NextCursor);
