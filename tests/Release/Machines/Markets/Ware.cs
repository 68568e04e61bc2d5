namespace Dike.Release;

/// <summary>What the procedures of <see cref="Receipt"/> sell. The stored data holds its code hashes, so it must not be edited.</summary>
[StateMachine]
[StateIndex("ByShelf", nameof(_shelf))]
public sealed partial class Ware
{
    private readonly Dictionary<int, List<string>> _reviews = [];
    private string _shelf = "";
    private int _price;
    private int _left;

    [Command(Creates = true)]
    public void Offer(string shelf, int price, int count) => (_shelf, _price, _left) = (shelf, price, _left + count);

    [Command(Proven = true)]
    public void OpenReviews(int year) => _reviews[year] = [];

    [Query]
    public bool Has(int count) => _left >= count;

    [Query]
    public int Price() => _price;

    [Query]
    public int Quote(int count) => count * _price;

    [Query]
    public (int Left, int Years) Read() => (_left, _reviews.Count);

    [Command(Internal = true)]
    internal Reply<int> Take(int count)
    {
        if (count > _left)
        {
            return Reply.Reject<int>("sold-out");
        }

        _left -= count;
        return Reply.With(count * _price);
    }
}
