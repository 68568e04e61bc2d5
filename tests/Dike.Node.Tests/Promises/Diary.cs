namespace Dike.Node.Tests.Promises;

/// <summary>Writes down its contexts in a plain list, so that its commands are undone by <see cref="UndoKind.Replay"/>.</summary>
[StateMachine]
public sealed partial class Diary
{
    private readonly List<string> _lines = [];

    /// <summary>Writes now, by a timer and by a message.</summary>
    [Command]
    public void WriteThrice(CommandContext context)
    {
        Write(context);
        context.After(this, TimeSpan.Zero).Write();
        context.Send<Diary>(context.Key).Write();
    }

    [Command]
    public void Spoil()
    {
        _lines.Clear();
        throw new InvalidOperationException("The diary is spoilt.");
    }

    [Query]
    public string[] Lines() => [.. _lines];

    [Command(Internal = true)]
    internal void Write(CommandContext context) =>
        _lines.Add($"{context.NewGuid()} {context.Random.Next()} {context.CommandId} {context.Index} {context.Time:O} {context.Sender}");
}
