namespace Dike.Testing.Tests.Memory;

/// <summary>Commands without arguments that leave large results.</summary>
[StateMachine]
public sealed partial class Archive
{
    public const int ResultBytes = 256 << 10;

    private int _fetches;
    private Deferred<int> _ticket;

    [Command]
    public byte[] Fetch()
    {
        _fetches++;
        return new byte[ResultBytes];
    }

    [Command]
    public Reply<byte[]> Compute()
    {
        _fetches++;
        return Reply.From(_ => new byte[ResultBytes]);
    }

    [Command]
    public Reply<int> Wait() => Reply.Defer(out _ticket);

    [Query]
    public int Fetches() => _fetches;
}
