namespace Dike.Testing.Tests.Events;

internal sealed record Rung(int Times, string Note);

internal sealed record Chimed([RenamedFrom("Times")] long Count, string Note, string Tone = "low");

internal sealed record Cracked;

[StateMachine, Publishes<Rung>]
internal sealed partial class Bell
{
    private int _times;

    [Command]
    public Reply Ring(int times, string note, CommandContext context)
    {
        for (int left = times; left > 0; left--)
        {
            context.Publish(new Rung(++_times, note));
        }

        if (note == "forget")
        {
            context.Forget();
        }

        return note == "reject" ? Reply.Reject("rejected") : note == "throw" ? throw new InvalidOperationException() : Reply.Done;
    }

    [Command]
    public void Crack(CommandContext context) => Announce(context, new Cracked());

    [Query]
    public int Times() => _times;

    private static void Announce(CommandContext context, object data) => context.Publish(data);
}

/// <summary>Its event is renamed and reshaped, and it has a second one.</summary>
[StateMachine(nameof(Bell), ClientName = nameof(Chime)), Publishes<Chimed>(Name = nameof(Rung)), Publishes<Cracked>]
internal sealed partial class Chime
{
    private int _times;

    [Command]
    public void Ring(int times, string note, CommandContext context) => context.Publish(new Chimed(_times += times, note, "high"));

    [Command]
    public void Crack(CommandContext context) => context.Publish(new Cracked());

    [Query]
    public int Times() => _times;
}

internal sealed class Listener : IDikeConsumer, IServiceProvider
{
    public List<DikeEvent> Heard { get; } = [];

    public Func<DikeEvent, bool> FailsAt { get; set; } = _ => false;

    public object? GetService(Type serviceType) => serviceType == typeof(Listener) ? this : null;

    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        Heard.AddRange(events.Any(FailsAt) ? throw new PermanentEffectException("deaf") : events);
        return Task.CompletedTask;
    }
}
