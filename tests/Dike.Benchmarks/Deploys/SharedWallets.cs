namespace Dike.Benchmarks.Deploys;

#pragma warning disable DIKE0025 // These are builds of one machine, and a process hosts only one.

/// <summary>A wallet for transfers and messages.</summary>
[StateMachine("Wallet")]
internal sealed partial class SharedWallet
{
    private int _balance;

    /// <returns>The number of the build.</returns>
    [Command]
    public int Add(int amount)
    {
        _balance += amount;
        return 1;
    }

    [Command]
    public void Give(string to, CommandContext context)
    {
        _balance--;
        context.Send<SharedWallet>(to).Add(1);
    }

    [Query]
    public long Balance() => _balance;
}

/// <summary>A handler is edited, a field is renamed and widened, and another is added.</summary>
[StateMachine("Wallet")]
internal sealed partial class EditedSharedWallet
{
    private int _limit;

    [RenamedFrom("_balance")]
    private long _funds;

    /// <returns>The number of the build.</returns>
    [Command]
    public int Add(int amount)
    {
        _funds += amount;
        return 2;
    }

    [Command]
    public void Give(string to, CommandContext context)
    {
        _funds--;
        context.Send<EditedSharedWallet>(to).Add(1);
    }

    [Command]
    public int Limit(int limit) => _limit += limit;

    [Query]
    public long Balance() => _funds;
}
