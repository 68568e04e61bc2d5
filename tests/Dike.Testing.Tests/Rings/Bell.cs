namespace Dike.Testing.Tests.Rings;

[StateMachine]
public sealed partial class Bell
{
    private int _rung;

    [Command]
    public int Strike() => ++_rung;

    [Command]
    public void Chime(CommandContext context) => context.Start(this).Sound();

    [Effect]
    internal static Task Sound() => Task.CompletedTask;
}
