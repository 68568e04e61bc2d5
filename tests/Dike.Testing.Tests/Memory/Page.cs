namespace Dike.Testing.Tests.Memory;

[StateMachine]
public sealed partial class Page
{
    private string _text = "";

    [Command]
    public int Append(string text) => (_text += text).Length;

    [Command]
    public void Delete(CommandContext context)
    {
        _text = "";
        context.Forget();
    }

    [Query]
    public string Read() => _text;
}
