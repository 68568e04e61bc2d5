using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Background;

[StateMachine]
public sealed partial class Plan
{
    private readonly List<DateTimeOffset> _bills = [];
    private bool _isBroken;

    [Command]
    public void Break(bool isBroken) => _isBroken = isBroken;

    [Command]
    public void At(DateTimeOffset time, int cents, CommandContext context) => context.At(this, time).Bill(cents);

    [Command]
    public void Burst(int count, CommandContext context)
    {
        for (int cents = 0; cents < count; cents++)
        {
            context.After(this, TimeSpan.Zero).Bill(cents);
        }
    }

    [Command]
    public DateTimeOffset Every(TimeSpan period, CommandContext context)
    {
        context.Every(this, period, perArguments: true).Bill(1);
        return context.Time;
    }

    [Command]
    public void Cron(string cron, string zone, CommandContext context) => context.Every(this, cron, zone, perArguments: false).Bill(1);

    [Command]
    public void End(bool forgets, CommandContext context)
    {
        if (forgets)
        {
            context.Forget(dropWork: true);
        }
        else
        {
            context.Cancel(this).Bill(1);
        }
    }

    [Command(Internal = true)]
    public Reply Bill(int cents, CommandContext context)
    {
        _bills.Add(_isBroken || context.Sender is not null ? throw new InvalidOperationException("no price") : context.Time);
        return cents < 0 ? Reply.Reject("negative") : Reply.Done;
    }

    [Query]
    public DateTimeOffset[] Bills() => [.. _bills];
}

[StateMachine(nameof(Plan), ClientName = nameof(PlanWithoutBill))]
public sealed partial class PlanWithoutBill
{
    private readonly List<DateTimeOffset> _bills = [];
    private bool _isBroken;

    [Command]
    public void Break(bool isBroken) => _isBroken = isBroken;

    [Query]
    public bool IsStuck() => _isBroken && _bills.Count == 0;
}

[StateMachine]
public sealed partial class Hook
{
    private int _results;

    [Effect(Result = nameof(Posted), Timeout = "1h")]
    public static Task Post(EffectContext effect) => effect.Services.GetRequiredService<Func<EffectContext, Task>>()(effect);

    [Command]
    public Guid Fire(CommandContext context) => context.Start(this).Post();

    [Command]
    public Reply Recall(Guid id, bool rejects, CommandContext context)
    {
        context.CancelEffect(id);
        return rejects ? Reply.Reject("no") : Reply.Done;
    }

    [Command]
    public Guid Restart(CommandContext context)
    {
        context.Start(this).Post();
        context.CancelAllEffects();
        return context.Start(this).Post();
    }

    [Command]
    public void Delete(CommandContext context)
    {
        context.CancelAllEffects();
        context.Forget();
    }

    [Command(Internal = true)]
    public void Posted(EffectResult result) => _results += result.Succeeded ? 1 : 0;

    [Query]
    public int Results() => _results;
}

[StateMachine]
public sealed partial class Echo
{
    private int _pings;
    private int _notes;
    private bool _isMuted;

    [Command]
    public void Ping(string other, int copies, CommandContext context)
    {
        _pings++;
        context.Send<Echo>("notes").Note();
        for (int copy = 0; copy < copies && !_isMuted; copy++)
        {
            context.Send<Echo>(other).Pong(context.Key, copies);
        }
    }

    [Command(Internal = true)]
    public void Pong(string other, int copies, CommandContext context) => context.Send<Echo>(other).Ping(context.Key, copies);

    [Command(Internal = true)]
    public void Note() => _notes++;

    /// <summary>It sends a message, so a full outbox has a reason to refuse it.</summary>
    [Command]
    public void Mute(bool isMuted, CommandContext context)
    {
        _isMuted = isMuted;
        context.Send<Echo>("audit").Note();
    }

    [Query]
    public (int Pings, int Notes) Counts() => (_pings, _notes);
}
