namespace Dike.Release.Tests;

/// <summary>Sends a message that would give a stall a state. No stored data has this machine.</summary>
[StateMachine]
internal sealed partial class Tout
{
    [Command]
    public void Advertise(CommandContext context) => context.Send<Stall>(context.Key).Label(1);
}
