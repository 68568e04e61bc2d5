using System.ComponentModel.DataAnnotations;
using Dike;

namespace Shop;

public sealed record Offer(string Name, long Cents, long InStock);

/// <summary>An article and its stock. The key is the article's code.</summary>
[StateMachine]
[StateIndex("ByTag", nameof(_tags), nameof(_cents), IgnoreCase = [nameof(_tags)])]
public sealed partial class Product
{
    private string _name = "";
    private long _cents;
    private long _inStock;
    private string[] _tags = [];

    /// <summary>Takes a delivery. Each row of products.csv is one call.</summary>
    [Command(Creates = true)]
    public void Restock(string name, uint cents, uint count)
    {
        _name = name;
        _cents = cents;
        _inStock += count;
    }

    /// <summary>Replaces the tags by which buyers find it.</summary>
    [Command]
    public void Tag([MaxLength(10)] string[] tags) => _tags = [.. tags];

    [Query]
    public Offer Read() => new(_name, _cents, _inStock);

    /// <returns>The price of all pieces.</returns>
    [Command(Internal = true)]
    internal Reply<long> Reserve(int count)
    {
        if (count > _inStock)
        {
            return Reply.Reject<long>("sold-out", "There are not enough in stock.");
        }

        _inStock -= count;
        return _cents * count;
    }

    [Command(Internal = true)]
    internal void Release(int count) => _inStock += count;
}
