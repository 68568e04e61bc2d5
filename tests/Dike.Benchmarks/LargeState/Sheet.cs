namespace Dike.Benchmarks.LargeState;

/// <summary>A list of records.</summary>
[StateMachine]
internal sealed partial class Sheet
{
    private readonly StateList<Row> _rows = [];

    [Command]
    public void Fill(int count)
    {
        for (int index = 0; index < count; index++)
        {
            _rows.Add(new Row(Stock.NameOf(index), 0, 9.99m));
        }
    }

    [Command]
    public int Add(int index, int quantity)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(quantity);
        _rows[index] = _rows[index] with { Quantity = _rows[index].Quantity + quantity };
        return _rows[index].Quantity;
    }

    [Query]
    public int Total() => _rows.Sum(row => row.Quantity);

    internal sealed record Row(string Name, int Quantity, decimal Price);
}
