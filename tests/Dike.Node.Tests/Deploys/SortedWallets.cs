namespace Dike.Node.Tests.Deploys;

[StateMachine("Wallet")]
internal sealed partial class PlainSortedWallet
{
    private readonly SortedSet<int> _amounts = [];
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += _amounts.Add(amount) ? amount : 0;

    [Query]
    public long Spent() => _amounts.Sum();
}

[StateMachine("Wallet")]
internal sealed partial class SortedWallet
{
    private readonly StateSortedSet<int> _amounts = [];
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += _amounts.Add(amount) ? amount : 0;

    [Query]
    public long Spent() => _amounts.Sum();
}

[StateMachine("Wallet")]
internal sealed partial class RoundingWallet
{
    private readonly StateSortedSet<int> _amounts = new(Comparer<int>.Create((one, other) => (one / 10).CompareTo(other / 10)));
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += _amounts.Add(amount) ? amount : 0;

    [Query]
    public long Spent() => _amounts.Sum();
}

[StateMachine("Wallet")]
internal sealed partial class MergingWallet
{
    [RenamedFrom("_amounts")]
    private readonly StateSortedSet<int> _tens = new(Comparer<int>.Create((one, other) => (one / 10).CompareTo(other / 10)));
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += _tens.Add(amount) ? amount : 0;

    [Query]
    public long Spent() => _tens.Sum();

    [Migrate(nameof(_tens))]
    private static SortedSet<int> KeepLowest(SortedSet<int> old) => [.. old.DistinctBy(amount => amount / 10)];
}
