using Microsoft.Extensions.DependencyInjection;

namespace Dike.Testing.Tests.Splits;

internal sealed record Stocked(int Count);

/// <summary>Has one command for each kind of state or pending work that a split must carry over.</summary>
[StateMachine, Publishes<Stocked>, StateIndex("ByTown", nameof(_town))]
internal sealed partial class Stall
{
    private int _stock;
    private string _town = "";
    private bool _isShut;
    private Deferred<int>? _waiting;

    [Command]
    public Reply<int> Add(int count, CommandContext context)
    {
        if (_isShut)
        {
            return Reply.Reject("shut");
        }

        _stock += count;
        context.Publish(new Stocked(count));
        return _stock;
    }

    [Command]
    public void AddLater(int count, CommandContext context) => context.After(this, TimeSpan.FromHours(1)).Add(count);

    [Command]
    public void AddHourly(int count, CommandContext context) => context.Every(this, TimeSpan.FromHours(1), perArguments: true).Add(count);

    [Command]
    public void StopAdding(int count, CommandContext context) => context.Cancel(this).Add(count);

    [Command]
    public void Give(string key, string? ring, int count, CommandContext context) => context.Send<Stall>(key, ring).Add(count);

    [Command]
    public void Shut(bool isShut) => _isShut = isShut;

    [Command]
    public void Move(string town) => _town = town;

    [Command]
    public Guid Order(int count, CommandContext context) => context.Start(this).Buy(count);

    [Command]
    public Guid OrderOnce(int count, CommandContext context) =>
        context.Start(this, new() { MaxAttempts = 1, Timeout = TimeSpan.FromHours(1) }).Buy(count);

    [Command]
    public Reply<int> Wait()
    {
        Reply<int> later = Reply.Defer(out Deferred<int> ticket);
        _waiting = ticket;
        return later;
    }

    [Command]
    public bool Answer(int value, CommandContext context) => context.Complete(_waiting!.Value, value);

    [Command]
    public void HandOver(string key, int value, CommandContext context) => context.Send<Stall>(key).AnswerFor(_waiting!.Value, value);

    [Command(Internal = true)]
    public void AnswerFor(Deferred<int> ticket, int value, CommandContext context) => _stock += context.Complete(ticket, value) ? 1 : -1;

    [Command]
    public long Stamp(CommandContext context) => context.Index;

    [Command]
    public Guid Draw(CommandContext context) => context.NewGuid();

    [Query]
    public int Stock() => _stock;

    [Query]
    public bool IsWaiting() => _waiting is not null;

    [Effect(Result = nameof(Bought), RetryDelay = "1h", MaxRetryDelay = "1h")]
    internal static Task<int> Buy(int count, EffectContext effect) => effect.Services.GetRequiredService<Wholesaler>().SellAsync(effect.Id, count);

    [Command(Internal = true)]
    internal void Bought(EffectResult<int> result) => _stock += result.Value;
}

[StateMachine(ExpireAfter = "1h")]
internal sealed partial class DayPass
{
    private int _uses;

    [Command]
    public int Use() => ++_uses;
}

[StateMachine(Scope = StateScope.Partition)]
internal sealed partial class Headcount
{
    private int _count;

    [Command]
    public int Add() => ++_count;
}
