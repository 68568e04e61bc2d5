namespace Dike.Testing.Workloads;

#pragma warning disable CA1822 // A command is an instance method, even if it only sends.

internal sealed record Noted(string Text);

/// <summary>Leaves a note wherever a key's data can stay.</summary>
[StateMachine, Publishes<Noted>, StateIndex("ByNote", nameof(_note))]
internal sealed partial class Patient
{
    private string _note = "";
    private int _coins;

    [Effect]
    public static Task Mail(string note) => throw new PermanentEffectException(note);

    [Command]
    public string Note(string note, CommandContext context)
    {
        _note = note;
        context.Publish(new Noted(note));
        context.After(this, TimeSpan.FromDays(100)).Refuse(note);
        context.Start(this).Mail(note);
        return note;
    }

    [Command]
    public Reply Refuse(string note) => Reply.Reject("refused", note);

    [Command]
    public void Inherit() => _coins++;

    [Command]
    public void Visit(string patient, CommandContext context) => context.Ask<Patient>(patient, nameof(Visited)).Inherit();

    /// <summary>A visitor's coins count its replies.</summary>
    [Command(Internal = true)]
    public void Visited(AskResult result) => _coins += result.Outcome is AskOutcome.Succeeded or AskOutcome.Rejected ? 1 : 0;

    [Command]
    public string Leave(string heir, CommandContext context)
    {
        context.Send<Patient>(heir).Inherit();
        context.Erase(dropWork: true);
        return _note;
    }

    /// <summary>The timer of a note rejects it.</summary>
    [Command]
    public void Slip(CommandContext context) => context.Forget();

    [Query]
    public (string Note, int Coins) Read() => (_note, _coins);
}
