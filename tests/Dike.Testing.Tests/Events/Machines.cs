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

[StateMachine(nameof(Bell), ClientName = nameof(MuteBell), Removed = ["event:Rung"])]
internal sealed partial class MuteBell
{
    private int _times;

    [Command]
    public int Ring(int times, string note) => _times += times + note.Length;
}

internal sealed class Listener : IDikeConsumer, IServiceProvider
{
    public List<DikeEvent> Heard { get; } = [];

    public Func<DikeEvent, bool> FailsAt { get; set; } = _ => false;

    /// <summary>The events that it parks.</summary>
    public Func<DikeEvent, bool> IsBad { get; set; } = _ => false;

    /// <summary>Runs before each batch, with its size.</summary>
    public Func<int, Task> WorkAsync { get; set; } = _ => Task.CompletedTask;

    public object? GetService(Type serviceType) => serviceType == typeof(Listener) ? this : null;

    public async Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        await WorkAsync(events.Count);
        if (events.Any(IsBad))
        {
            throw new PermanentEffectException("off key");
        }

        Heard.AddRange(events.Any(FailsAt) ? throw new IOException("deaf") : events);
    }
}
