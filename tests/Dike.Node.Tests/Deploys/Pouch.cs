namespace Dike.Node.Tests.Deploys;

/// <summary><c>Wallet</c> under another name.</summary>
[StateMachine]
internal sealed partial class Pouch
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Query]
    public long Spent() => _spent;
}
