using System.Collections.Immutable;
using Dike;
using MemoryPack;

namespace Library;

[MemoryPackable]
[MemoryPackUnion(1, typeof(Book))]
internal partial interface IMedium
{
    int Pages { get; }
}

[MemoryPackable(GenerateType.VersionTolerant)]
internal sealed partial record Book([property: MemoryPackOrder(0)] string Title, [property: MemoryPackOrder(2)] int Pages) : IMedium;

[StateMachine]
internal sealed partial class Shelf
{
    private readonly Dictionary<string, IMedium> _media = [];
    private ImmutableHashSet<(string, decimal)> _prices = [];

    public static IShelf Of(IDikeClient dike) => dike.Shelf("first");

    [Command]
    public void Put(Book book, decimal price = -1.5m)
    {
        _media[book.Title] = book;
        _prices = _prices.Add((book.Title, price));
    }

    [Query]
    public IMedium[] All() => [.. _media.Values];
}
