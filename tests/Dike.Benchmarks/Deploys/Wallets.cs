namespace Dike.Benchmarks.Deploys;

#pragma warning disable DIKE0025 // These are builds of one machine, and a process hosts only one.

internal sealed record Statement(long Spent);

internal sealed record RichStatement(int Payments, long Spent);

/// <summary>The first build. Each other class here is this one after one edit. Its name alone makes it another revision.</summary>
[StateMachine("Wallet")]
internal sealed partial class Wallet
{
    private int _spent;
    private int _payments;
    private byte[] _receipt = [];

    [Command]
    public Reply<long> Pay(int amount)
    {
        _payments++;
        return _spent += amount + 1;
    }

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Query]
    public Statement Read() => new(_spent);
}

/// <summary>A new limit.</summary>
[StateMachine("Wallet")]
internal sealed partial class CappedWallet
{
    private int _spent;
    private int _payments;
    private byte[] _receipt = [];

    [Command]
    public Reply<long> Pay(int amount)
    {
        if (amount > 500)
        {
            return Reply.Reject<long>("too-much");
        }

        _payments++;
        return _spent += amount + 1;
    }

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Query]
    public Statement Read() => new(_spent);
}

/// <summary>Another fee.</summary>
[StateMachine("Wallet")]
internal sealed partial class FeeWallet
{
    private int _spent;
    private int _payments;
    private byte[] _receipt = [];

    [Command]
    public Reply<long> Pay(int amount)
    {
        _payments++;
        return _spent += amount + 2;
    }

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Query]
    public Statement Read() => new(_spent);
}

/// <summary>A widened field.</summary>
[StateMachine("Wallet")]
internal sealed partial class WideWallet
{
    private long _spent;
    private int _payments;
    private byte[] _receipt = [];

    [Command]
    public Reply<long> Pay(int amount)
    {
        _payments++;
        return _spent += amount + 1;
    }

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Query]
    public Statement Read() => new(_spent);
}

/// <summary>A removed field.</summary>
[StateMachine("Wallet")]
internal sealed partial class SlimWallet
{
    private int _spent;
    private byte[] _receipt = [];

    [Command]
    public Reply<long> Pay(int amount)
    {
        return _spent += amount + 1;
    }

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Query]
    public Statement Read() => new(_spent);
}

/// <summary>A removed field, declared.</summary>
[StateMachine("Wallet", Removed = ["_payments"])]
internal sealed partial class MarkedSlimWallet
{
    private int _spent;
    private byte[] _receipt = [];

    [Command]
    public Reply<long> Pay(int amount)
    {
        return _spent += amount + 1;
    }

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Query]
    public Statement Read() => new(_spent);
}

/// <summary>New names that sort in the opposite order.</summary>
[StateMachine("Wallet")]
internal sealed partial class RenamedWallet
{
    private int _amount;
    private int _count;
    private byte[] _receipt = [];

    [Command]
    public Reply<long> Pay(int amount)
    {
        _count++;
        return _amount += amount + 1;
    }

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Query]
    public Statement Read() => new(_amount);
}

/// <summary>The new names, declared.</summary>
[StateMachine("Wallet")]
internal sealed partial class MarkedRenamedWallet
{
    [RenamedFrom("_spent")] private int _amount;
    [RenamedFrom("_payments")] private int _count;
    private byte[] _receipt = [];

    [Command]
    public Reply<long> Pay(int amount)
    {
        _count++;
        return _amount += amount + 1;
    }

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Query]
    public Statement Read() => new(_amount);
}

/// <summary>A query's result with another member.</summary>
[StateMachine("Wallet")]
internal sealed partial class RichWallet
{
    private int _spent;
    private int _payments;
    private byte[] _receipt = [];

    [Command]
    public Reply<long> Pay(int amount)
    {
        _payments++;
        return _spent += amount + 1;
    }

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Query]
    public RichStatement Read() => new(_payments, _spent);
}

/// <summary>Only receipts, and a way to delete them.</summary>
[StateMachine("Wallet")]
internal sealed partial class ClosingWallet
{
    private byte[] _receipt = [];

    [Command]
    public int Attach(byte[] receipt) => (_receipt = receipt).Length;

    [Command]
    public void Close(CommandContext context)
    {
        _receipt = [];
        context.Forget();
    }

    [Query]
    public int Size() => _receipt.Length;
}
