namespace Dike.Storage.RocksDb.Tests;

/// <summary>The stored data directories hold this machine.</summary>
[StateMachine]
public sealed partial class Note
{
    private byte[] _bytes = [];
    private int _writes;

    [Command]
    public int Put(byte[] bytes)
    {
        _bytes = bytes;
        return ++_writes;
    }

    [Command]
    public void Delete(CommandContext context) => context.Forget();

    [Query]
    public byte[] Read() => _bytes;
}
