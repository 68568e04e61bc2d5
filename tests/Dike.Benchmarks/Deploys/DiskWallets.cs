namespace Dike.Benchmarks.Deploys;

#pragma warning disable DIKE0025 // These are builds of one machine, and a process hosts only one.

/// <summary>Its host keeps it in RocksDB. The fees show a write that was lost, doubled, or replayed by the wrong build.</summary>
[StateMachine("Wallet")]
internal sealed partial class DiskWallet
{
    private int _fees;
    private byte[] _receipt = [];

    [Command]
    public int Attach(byte[] receipt)
    {
        _receipt = receipt;
        return _fees += 1;
    }

    [Query]
    public (int Fees, byte[] Receipt) Read() => (_fees, _receipt);
}

/// <summary>Another fee.</summary>
[StateMachine("Wallet")]
internal sealed partial class FeeDiskWallet
{
    private int _fees;
    private byte[] _receipt = [];

    [Command]
    public int Attach(byte[] receipt)
    {
        _receipt = receipt;
        return _fees += 1000;
    }

    [Query]
    public (int Fees, byte[] Receipt) Read() => (_fees, _receipt);
}
