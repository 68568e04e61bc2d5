namespace Dike.Node.Tests.Running;

/// <summary>A machine with large answers and with bugs.</summary>
[StateMachine]
public sealed partial class Faucet
{
    private int _poured;

    [Command]
    public byte[] Pour(int bytes)
    {
        _poured++;
        return new byte[bytes];
    }

    [Command]
    public void Divide(int by) => _poured /= by;

    [Query]
    public int Share(int by) => _poured / by;

    [Query]
    public byte[] Peek(int bytes) => new byte[bytes];
}
