namespace Dike.Benchmarks.ManyKeys;

/// <summary>The smallest useful state.</summary>
[StateMachine]
internal sealed partial class Savings
{
    private long _balance;

    [Command]
    public long Add(long amount) => _balance += amount;
}
