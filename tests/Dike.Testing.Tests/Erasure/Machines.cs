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
        context.Erase();
        return _text == "stay" ? Reply.Reject("stays") : Reply.Done;
    }

    [Command]
    public void Depart(CommandContext context)
    {
        context.Publish(new Said("bye"));
        context.Start(this).Mail("bye");
        context.Erase();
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
