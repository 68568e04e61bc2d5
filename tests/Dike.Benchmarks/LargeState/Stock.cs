using System.Globalization;

namespace Dike.Benchmarks.LargeState;

/// <summary>A dictionary of mutable objects.</summary>
[StateMachine]
internal sealed partial class Stock
{
    private readonly StateDictionary<string, Item> _items = [];

    public static string NameOf(int index) => "item-" + index.ToString(CultureInfo.InvariantCulture);

    [Command]
    public void Fill(int count)
    {
        for (int index = 0; index < count; index++)
        {
            _items[NameOf(index)] = new Item { Name = NameOf(index), Price = 9.99m };
        }
    }

    [Command]
    public int Add(string name, int quantity) =>
        quantity <= 0 ? throw new ArgumentException("The quantity must be positive.") : _items[name].Quantity += quantity;

    [Query]
    public int Total() => _items.Values.Sum(item => item.Quantity);

    internal sealed class Item
    {
        public string Name { get; set; } = "";

        public int Quantity { get; set; }

        public decimal Price { get; set; }
    }
}
