using System.Globalization;

namespace Dike.Release;

/// <summary>What one command has got from its context.</summary>
public sealed record Drawing(string Origin, DateTimeOffset Time, string Values);

public sealed record Announced(string Text);

/// <summary>Draws ids and random numbers in each kind of command. The stored data holds its code hashes, so its commands must not be edited.</summary>
[StateMachine, Publishes<Announced>]
public sealed partial class Raffle
{
    private readonly StateList<Drawing> _drawings = [];
    private long _ticks;
    private bool _hasPrize;

    [Command]
    public string Draw(string origin, CommandContext context) => Record(origin, context);

    [Command]
    public void DrawLater(string origin, TimeSpan delay, CommandContext context) => context.After(this, delay).Draw(origin);

    [Command]
    public void DrawAt(string key, string origin, CommandContext context) => context.Send<Raffle>(key).Draw(origin);

    [Command]
    public void Request(string ring, TimeSpan? timeout, CommandContext context)
    {
        Guid id = context.Ask<Raffle>(context.Key, nameof(Answered), timeout, ring).Draw("request");
        Record($"asker of {id}", context);
    }

    [Command]
    public void Fetch(string what, CommandContext context)
    {
        Guid id = context.Start(this).Call(what);
        Record($"starter of {id}", context);
    }

    [Command]
    public void Announce(string text, CommandContext context) => context.Publish(new Announced(text));

    /// <summary>Release 0.4 compares the bytes of arguments, so only the last cancel drops its timer.</summary>
    [Command]
    public void CancelReminders(CommandContext context)
    {
        context.Cancel(this).Remind("another scale", 10.50m, DateTimeOffset.UnixEpoch);
        context.Cancel(this).Remind("another offset", 10.5m, DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(1)));
        context.Cancel(this).Remind("the same bytes", 10.5m, DateTimeOffset.UnixEpoch);
    }

    [Command]
    public void RemindLater(string cancelledWith, CommandContext context) =>
        context.After(this, TimeSpan.FromDays(1)).Remind(cancelledWith, 10.5m, DateTimeOffset.UnixEpoch);

    [Command]
    public void Subscribe(CommandContext context)
    {
        context.Every(this, "0 9 1 * *", "Europe/Berlin", perArguments: true).Repeat("cron");
        context.Every(this, TimeSpan.FromDays(1), perArguments: true).Repeat("period");
        context.Every(this, TimeSpan.FromDays(1), perArguments: true).Repeat("cancelled period");
        context.Every(this, TimeSpan.FromSeconds(1)).Tick();
    }

    [Command]
    public void Unsubscribe(string schedule, CommandContext context) => context.Cancel(this).Repeat(schedule);

    /// <summary>Leaves a failed timer, unless there is a prize.</summary>
    [Command]
    public void AwardSoon(CommandContext context) => context.After(this, TimeSpan.Zero).Award();

    [Command]
    public void DonatePrize() => _hasPrize = true;

    [Query]
    public Drawing[] Drawings() => [.. _drawings];

    [Query]
    public long Ticks() => _ticks;

    [Command(Internal = true)]
    internal void Answered(AskResult<string> result, CommandContext context) => Record($"reply to {result.Id}, {result.Outcome}", context);

    [Effect(Result = nameof(Called), Timeout = "1h")]
    internal static Task<string> Call(string what, EffectContext effect) => Offices.CallAsync(what, effect);

    [Command(Internal = true)]
    internal void Called(EffectResult<string> result, CommandContext context) => Record($"result of {result.Id}, {result.Value}", context);

    [Command(Internal = true)]
    internal void Remind(string cancelledWith, decimal price, DateTimeOffset since, CommandContext context) =>
        Record(string.Create(CultureInfo.InvariantCulture, $"reminder of {price} since {since:O}, cancelled with {cancelledWith}"), context);

    /// <summary>Records only a schedule's first run, because the number of runs depends on the day.</summary>
    [Command(Internal = true)]
    internal void Repeat(string schedule, CommandContext context)
    {
        if (!_drawings.Any(drawing => drawing.Origin == schedule))
        {
            Record(schedule, context);
        }
    }

    [Command(Internal = true)]
    internal void Tick() => _ticks++;

    [Command(Internal = true)]
    internal void Award(CommandContext context)
    {
        if (!_hasPrize)
        {
            throw new InvalidOperationException("no prize");
        }

        Record("failed timer", context);
    }

    private string Record(string origin, CommandContext context)
    {
        string values = string.Create(
            CultureInfo.InvariantCulture,
            $"{context.NewGuid()} {context.Random.Next()} {context.NewGuid()} {context.Random.NextDouble():R} in slot {context.Index}");
        _drawings.Add(new Drawing(origin, context.Time, values));
        return values;
    }
}
