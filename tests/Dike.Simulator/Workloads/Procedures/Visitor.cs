namespace Dike.Testing.Workloads;

/// <summary>A key that is erased while the timer or message of a procedure is on its way to it.</summary>
[StateMachine]
internal sealed partial class Visitor
{
    private int _greetings;

    [Command]
    public void Greet() => _greetings++;

    [Command]
    public void Erase(CommandContext context)
    {
        _greetings = 0;
        context.Erase();
    }

    [Query]
    public int Greetings() => _greetings;
}
