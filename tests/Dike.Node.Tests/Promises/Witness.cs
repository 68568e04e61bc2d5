namespace Dike.Node.Tests.Promises;

public enum Trigger { Call, Timer, Message, Request, Answer, EffectResult }

/// <summary>What a context has drawn.</summary>
public sealed record Draw(Guid First, Guid Second, double Number);

/// <summary>What one command saw in its context.</summary>
public sealed record Sight(
    Trigger Trigger, string Kind, string Key, int Partition, long Index, int Version, DateTimeOffset Time, string CommandId, Draw Draw)
{
    /// <summary>The sender's ring and key, or null.</summary>
    public string? Sender { get; init; }

    /// <summary>The time of what caused the command.</summary>
    public DateTimeOffset NotBefore { get; init; }

    /// <summary>The id of the effect or request that the command has started, or whose outcome it is.</summary>
    public Guid Work { get; init; }

    /// <summary>An argument, or the outcome.</summary>
    public string Note { get; init; } = "";
}

/// <summary>What one query saw in its context, and the time of the key's last command.</summary>
public sealed record Glance(string Key, int Partition, DateTimeOffset Time, DateTimeOffset LastCommand, int Commands);

public sealed record Announced(int Number, long Position);

public enum Conduct { Succeed, Reject, Throw, FailTwice, Hang, HangForGood }

/// <summary>Keeps what its commands have seen, however they were started.</summary>
[StateMachine, Publishes<Announced>]
[StateIndex("ByTest", nameof(_test))]
public sealed partial class Witness
{
    /// <summary>One <see cref="LeaveEverything"/> leads to a command for each <see cref="Trigger"/>.</summary>
    public const int SightsOfEverything = 6;

    private readonly StateList<Sight> _sights = [];
    private string _test = "";
    private long _announced;

    [Command]
    public Sight Look(CommandContext context) => Keep(See(Trigger.Call, context));

    [Command]
    public void Join(string test) => _test = test;

    [Command]
    public void LookAt(DateTimeOffset due, string note, CommandContext context) => context.At(this, due).Ring(due, note);

    [Command]
    public void LookAfter(TimeSpan delay, string note, CommandContext context) => context.After(this, delay).Ring(context.Time + delay, note);

    [Command]
    public void Dismiss(DateTimeOffset due, string note, CommandContext context)
    {
        context.Cancel(this).Ring(due, note);
        Keep(See(Trigger.Call, context) with { Note = note });
    }

    [Command]
    public void Repeat(TimeSpan period, CommandContext context)
    {
        context.Every(this, period).Tick();
        Keep(See(Trigger.Call, context));
    }

    [Command]
    public void StopRepeating(CommandContext context)
    {
        context.Cancel(this).Tick();
        Keep(See(Trigger.Call, context));
    }

    [Command]
    public void Vanish(CommandContext context) => context.Forget(dropWork: true);

    [Command]
    public void Erase(int number, CommandContext context)
    {
        Announce(number, context);
        context.Erase();
    }

    [Command]
    public void Tell(string key, string ring, string note, CommandContext context)
    {
        context.Send<Witness>(key, ring).Told(context.Time, note);
        Keep(See(Trigger.Call, context) with { Note = note });
    }

    [Command]
    public Guid Question(string key, string ring, Conduct conduct, TimeSpan? timeout, CommandContext context)
    {
        Guid id = context.Ask<Witness>(key, nameof(Answered), timeout, ring).Asked(context.Time, conduct);
        return Keep(See(Trigger.Call, context) with { Work = id }).Work;
    }

    [Command]
    public Guid Order(Conduct conduct, CommandContext context)
    {
        Guid id = conduct switch
        {
            Conduct.Hang => context.Start(this).Hang(),
            Conduct.HangForGood => context.Start(this).HangForGood(),
            _ => context.Start(this).Work(conduct),
        };
        return Keep(See(Trigger.Call, context) with { Work = id }).Work;
    }

    /// <summary>Starts equal effects and requests in one command.</summary>
    [Command]
    public Guid[] OrderTwins(string key, CommandContext context) =>
    [
        context.Start(this).Work(Conduct.Succeed),
        context.Start(this).Work(Conduct.Succeed),
        context.Ask<Witness>(key, nameof(Answered)).Asked(context.Time, Conduct.Succeed),
        context.Ask<Witness>(key, nameof(Answered)).Asked(context.Time, Conduct.Succeed),
    ];

    [Command]
    public void Withdraw(Guid work, CommandContext context)
    {
        context.CancelEffect(work);
        Keep(See(Trigger.Call, context) with { Work = work, Note = nameof(Withdraw) });
    }

    [Command]
    public long Announce(int number, CommandContext context)
    {
        context.Publish(new Announced(number, ++_announced));
        return _announced;
    }

    /// <summary>Changes the state and leaves one of everything, before it ends as it is told to.</summary>
    [Command]
    public Reply LeaveEverything(Conduct conduct, CommandContext context)
    {
        string note = conduct.ToString();
        Keep(See(Trigger.Call, context) with { Note = note });
        context.After(this, TimeSpan.Zero).Ring(context.Time, note);
        context.Send<Witness>(context.Key).Told(context.Time, note);
        context.Ask<Witness>(context.Key, nameof(Answered)).Asked(context.Time, Conduct.Succeed);
        context.Start(this).Work(Conduct.Succeed);
        Announce((int)conduct, context);
        return Behave(conduct);
    }

    [Command]
    public Reply<string> LookThenVisit(CommandContext context) => Reply.With(context.CommandId.ToString()).Then(Outside.Note);

    /// <summary>Returns what the context says in a reply delegate, and how many of its three attempts to use it were refused.</summary>
    [Command]
    public Reply<(string Key, int Refusals)> LookTooLate(CommandContext context) => Reply.From(_ =>
    {
        Action[] uses = [() => context.NewGuid(), () => context.Random.Next(), context.Forget];
        return (context.Key, uses.Count(use => Record.Exception(use) is InvalidOperationException));
    });

    [Query]
    public Sight[] Sights() => [.. _sights];

    [Query]
    public long Announcements() => _announced;

    [Query]
    public Glance Glance(QueryContext context) =>
        new(context.Key, context.Partition, context.Time, _sights.Count == 0 ? default : _sights[^1].Time, _sights.Count);

    [Command(Internal = true)]
    internal void Ring(DateTimeOffset due, string note, CommandContext context) =>
        Keep(See(Trigger.Timer, context) with { NotBefore = due, Note = note });

    [Command(Internal = true)]
    internal void Tick(CommandContext context) => Keep(See(Trigger.Timer, context) with { Note = nameof(Tick) });

    [Command(Internal = true)]
    internal void Told(DateTimeOffset sent, string note, CommandContext context) =>
        Keep(See(Trigger.Message, context) with { NotBefore = sent, Note = note });

    [Command(Internal = true)]
    internal Reply<DateTimeOffset> Asked(DateTimeOffset sent, Conduct conduct, CommandContext context)
    {
        Keep(See(Trigger.Request, context) with { NotBefore = sent });
        return Behave(conduct).IsRejected ? Reply.Reject<DateTimeOffset>("no") : context.Time;
    }

    [Command(Internal = true)]
    internal void Answered(AskResult<DateTimeOffset> result, CommandContext context) =>
        Keep(See(Trigger.Answer, context) with { NotBefore = result.Value, Work = result.Id, Note = result.Outcome.ToString() });

    [Command(Internal = true)]
    internal void Worked(EffectResult<Guid> result, CommandContext context) =>
        Keep(See(Trigger.EffectResult, context) with { Work = result.Id, Note = result.Succeeded ? result.Value.ToString() : "gave up" });

    [Effect(Result = nameof(Worked), RetryDelay = "1ms", MaxRetryDelay = "1ms")]
    internal static Task<Guid> Work(Conduct conduct, EffectContext effect)
    {
        Outside.Note(effect);
        return conduct switch
        {
            Conduct.Reject => throw new PermanentEffectException("The service refuses."),
            Conduct.FailTwice when effect.Attempt < 3 => throw new IOException("The service is down."),
            _ => Task.FromResult(effect.Id),
        };
    }

    /// <summary>The first attempt lasts until its token is cancelled.</summary>
    [Effect(Result = nameof(Worked), Timeout = "100ms", RetryDelay = "1ms", MaxRetryDelay = "1ms")]
    internal static async Task<Guid> Hang(EffectContext effect)
    {
        Outside.Note(effect);
        if (effect.Attempt == 1)
        {
            await new TaskCompletionSource().Task.WaitAsync(effect.CancellationToken);
        }

        return effect.Id;
    }

    [Effect(Timeout = "1h")]
    internal static Task HangForGood(EffectContext effect)
    {
        Outside.Note(effect);
        return new TaskCompletionSource().Task.WaitAsync(effect.CancellationToken);
    }

    private static Reply Behave(Conduct conduct) => conduct switch
    {
        Conduct.Reject => Reply.Reject("no"),
        Conduct.Throw => throw new InvalidOperationException("The command was told to throw."),
        _ => Reply.Done,
    };

    private static Sight See(Trigger trigger, CommandContext context)
    {
        var draw = new Draw(context.NewGuid(), context.NewGuid(), context.Random.NextDouble());
        string id = context.CommandId.ToString();
        return new Sight(trigger, context.Kind, context.Key, context.Partition, context.Index, context.Version, context.Time, id, draw)
        {
            Sender = context.Sender is { } sender ? $"{sender.Ring} {sender.Key}" : null,
        };
    }

    private Sight Keep(Sight sight)
    {
        _sights.Add(sight);
        return sight;
    }
}
