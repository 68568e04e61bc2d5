namespace Dike.Testing.Tests.Deploys;

[StateMachine("Wallet")]
internal sealed partial class Wallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Query]
    public long Spent() => _spent;
}

[StateMachine("Wallet")]
internal sealed partial class FeeWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 2;

    [Query]
    public long Spent() => _spent;
}

[StateMachine("Wallet")]
internal sealed partial class WideWallet
{
    private long _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Query]
    public long Spent() => _spent;
}

[StateMachine("Wallet")]
internal sealed partial class RenamedWallet
{
    private int _paid;

    [Command]
    public long Pay(int amount) => _paid += amount + 1;

    [Query]
    public long Spent() => _paid;
}

[StateMachine("Wallet", Version = 2, MinVersion = 1)]
internal sealed partial class VersionedWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount, CommandContext context) => _spent += amount + context.Version;

    [Query]
    public long Spent() => _spent;
}

[StateMachine("Wallet")]
internal sealed partial class RandomWallet
{
    private static int s_calls;
    private decimal _spent;

    [Command]
    public long Pay(int amount) => (long)(_spent += amount);

    [Query]
    public long Spent() => (long)_spent;

    [Migrate(nameof(_spent))]
    private static decimal FromCents(int old) => old + Interlocked.Increment(ref s_calls);
}

[StateMachine("Wallet")]
internal sealed partial class RefundWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Command]
    public long Refund(int amount) => _spent -= amount;

    [Query]
    public long Spent() => _spent;
}
