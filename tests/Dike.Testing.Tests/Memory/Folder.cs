namespace Dike.Testing.Tests.Memory;

/// <summary>Its only delete has an argument.</summary>
[StateMachine]
public sealed partial class Folder
{
    private string _label = "";

    [Command]
    public void Open() => _label = "open";

    [Command]
    public void Label(string label) => _label = label;

    [Command]
    public void Close(string reason, CommandContext context)
    {
        _label = reason;
        context.Forget();
    }

    [Query]
    public string Read() => _label;
}
