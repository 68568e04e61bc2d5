namespace Dike.Benchmarks.Indexes;

/// <summary>An account whose every command changes its indexed member.</summary>
[StateMachine, StateIndex("ByBalance", nameof(_balance))]
internal sealed partial class Ranked
{
    public const int PageKeys = 20;

    private long _balance;

    [Command]
    public long Add(long amount) => _balance += amount;

    [Query]
    public long Balance() => _balance;
}

/// <summary>The same without the index.</summary>
[StateMachine]
internal sealed partial class Unranked
{
    private long _balance;

    [Command]
    public long Add(long amount) => _balance += amount;
}
