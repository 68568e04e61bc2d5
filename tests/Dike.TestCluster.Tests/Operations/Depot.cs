using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Operations;

[StateMachine]
internal sealed partial class Depot
{
    private long _stock;
    private bool _isShut;

    [Command]
    public void Move(string ring, string to, int count, CommandContext context)
    {
        _stock -= count;
        context.Send<Depot>(to, ring).Add(count);
    }

    [Command]
    public Reply Add(int count)
    {
        if (_isShut)
        {
            return Reply.Reject("shut");
        }

        _stock += count;
        return Reply.Done;
    }

    [Command]
    public void Shut(bool isShut) => _isShut = isShut;

    [Command]
    public Guid Order(int count, CommandContext context) => context.Start(this).Buy(count);

    /// <summary>Sends a message every 100 ms.</summary>
    [Command]
    public void Drip(string ring, CommandContext context)
    {
        Move(ring, "drip", 1, context);
        context.After(this, TimeSpan.FromMilliseconds(100)).Drip(ring);
    }

    [Query]
    public long Stock() => _stock;

    [Effect(Result = nameof(Bought), RetryDelay = "1h", MaxRetryDelay = "1h")]
    internal static Task<int> Buy(int count, EffectContext effect) => effect.Services.GetRequiredService<Supplier>().SellAsync(effect.Id, count);

    /// <summary>By a message, so that a ring which is being deleted has one to itself.</summary>
    [Command(Internal = true)]
    internal void Bought(EffectResult<int> result, CommandContext context) => context.Send<Depot>(context.Key).Add(result.Value);
}

/// <summary>A build that differs only in the arguments of what an outbox can hold.</summary>
[StateMachine("Depot")]
internal sealed partial class DepotOfCrates
{
    private long _stock;
    private bool _isShut;

    [Command]
    public void Add(long count, int size = 10) => (_stock, _isShut) = (_stock + (count * size), !_isShut);

    [Query]
    public long Stock() => _stock;

    [Effect(Result = nameof(Bought))]
    internal static Task<int> Buy(long count, int size = 10) => Task.FromResult((int)count * size);

    [Command(Internal = true)]
    internal void Bought(EffectResult<int> result) => _stock += result.Value;
}

[StateMachine("Depot")]
internal sealed partial class DepotThatBuysByCommand
{
    private long _stock;

    [Command]
    public void Add(int count) => _stock += count;

    [Command]
    public void Buy(int count) => _stock += count;
}

[StateMachine("Depot")]
internal sealed partial class DepotWithoutBuy
{
    private long _stock;

    [Command]
    public void Add(int count) => _stock += count;
}

[StateMachine("Note", Version = 2)]
internal sealed partial class NoteThatAppendsByEffect
{
    private string _text = "";

    [Command]
    public void Add(string text) => _text += text;

    [Effect]
    internal static Task Append(string text) => Task.FromResult(text);
}
