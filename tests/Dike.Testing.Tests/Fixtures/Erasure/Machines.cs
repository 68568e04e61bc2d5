using Dike.Workflows;

namespace Dike.Testing.Tests.Erasure;

public sealed record Said(string Text);

[StateMachine, Publishes<Said>]
public sealed partial class Guest
{
    private string _text = "";

    [Effect]
    public static Task Mail(string text) => Task.FromResult(text);

    [Command]
    public string Say(string text, CommandContext context)
    {
        _text = text;
        context.Publish(new Said(text));
        return text;
    }

    [Command]
    public Reply Expect(string text) => _text == text ? Reply.Done : Reply.Reject("differs", _text);

    [Command]
    public void Tell(string other, string text, CommandContext context) => context.Send<Guest>(other).Expect(text);

    [Command]
    public void Inquire(string other, string? ring, CommandContext context) => context.Ask<Guest>(other, nameof(Heard), ring: ring).Say("asked");

    [Command(Internal = true)]
    public void Heard(AskResult<string> result) => _text = $"{result.Outcome}";

    [Command]
    public void Post(CommandContext context) => context.Start(this).Mail(_text);

    [Command]
    public Reply Erase(CommandContext context)
    {
        context.Erase(dropWork: true);
        return _text == "stay" ? Reply.Reject("stays") : Reply.Done;
    }

    [Command]
    public void Depart(CommandContext context)
    {
        context.Publish(new Said("bye"));
        context.Start(this).Mail("bye");
        context.Erase(dropWork: true);
    }

    [Query]
    public string Text() => _text;
}

/// <summary>Its accessors have the name of those for unique values.</summary>
[StateMachine(Scope = StateScope.Partition)]
public sealed partial class Unique
{
    [Command]
    public void Erase(CommandContext context) => context.Erase();
}

internal sealed class Reception : IDikeConsumer, IServiceProvider
{
    public List<string> Heard { get; } = [];

    public object? GetService(Type serviceType) => serviceType == typeof(Reception) ? this : null;

    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        string[] texts = [.. events.Select(one => ((Said)one.Data!).Text)];
        Heard.AddRange(texts.Contains("bad") ? throw new PermanentEffectException("bad") : texts);
        return Task.CompletedTask;
    }
}

/// <summary>Its keys must be created. Its list makes a rollback more than putting fields back.</summary>
[StateMachine, Publishes<Said>]
public sealed partial class Lodger
{
    private readonly List<string> _texts = [];

    [Command(Creates = true)]
    public string Join(string text, CommandContext context)
    {
        _texts.Add(text);
        context.Publish(new Said(text));
        return text;
    }

    [Command]
    public Reply Pay(int cents) => cents > 100 ? Reply.Reject("too-much") : Reply.Done;

    [Command]
    public void Invite(string other, CommandContext context) => context.Send<Lodger>(other).Join("invited");

    [Command]
    public void Tip(string other, int cents, CommandContext context) => context.Send<Lodger>(other).Pay(cents);

    [Command]
    public void Leave(CommandContext context) => context.Forget();

    [Command]
    public Reply Erase(string? heir, CommandContext context)
    {
        if (heir == context.Key)
        {
            return Reply.Reject("own-heir");
        }

        _texts.Clear();
        context.Publish(new Said("erased"));
        if (heir is not null)
        {
            context.Send<Lodger>(heir).Join("inherited");
        }

        context.Erase();
        return Reply.Done;
    }

    [Query]
    public int Size() => _texts.Count;
}

public sealed record Consent(string Text);

[StateMachine, Awaits<Consent>]
public sealed partial class Intake
{
    [Command]
    public void Erase(CommandContext context) => context.Erase(dropWork: true);

    [Workflow]
    private static async WorkflowTask<string> Run(WorkflowContext<Intake> flow) => (await flow.Signal<Consent>()).Text;
}
