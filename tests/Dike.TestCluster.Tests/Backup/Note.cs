namespace Dike.TestCluster.Tests.Backup;

/// <summary>The stored backup holds this machine's states and timers, so its contract must not change.</summary>
[StateMachine(Version = 2)]
public sealed partial class Note
{
    private string _text = "";

    [Command]
    public void Append(string text) => _text += text;

    [Command]
    public void AppendLater(string text, TimeSpan delay, CommandContext context) => context.After(this, delay).Append(text);

    [Command]
    public void Delete(CommandContext context)
    {
        _text = "";
        context.Forget(dropWork: true);
    }

    [Command]
    public (long Index, DateTimeOffset Time) Stamp(CommandContext context)
    {
        _text += "!";
        return (context.Index, context.Time);
    }

    [Query]
    public string Read() => _text;
}
