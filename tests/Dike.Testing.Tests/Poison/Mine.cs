namespace Dike.Testing.Tests.Poison;

[StateMachine]
internal sealed partial class Mine
{
    private int _steps;

    [Command]
    public void Step(bool explodes)
    {
        if (explodes)
        {
            throw new InsufficientMemoryException();
        }

        _steps++;
    }

    [Command]
    public void StepOn(string fuse)
    {
        if (Fuses.Blows(fuse))
        {
            throw new InsufficientMemoryException();
        }

        _steps++;
    }

    [Command]
    public void Arm(CommandContext context) => context.After(this, TimeSpan.FromSeconds(1)).Step(true);

    [Command]
    public void Tell(string key, CommandContext context) => context.Send<Mine>(key).Step(true);

    [Query]
    public int Steps() => _steps;
}
