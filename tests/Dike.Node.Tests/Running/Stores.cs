namespace Dike.Node.Tests.Running;

internal sealed record OldGoods(string Name, int Count);

internal sealed record OldReceipt(long Total, List<OldGoods> Goods);

/// <summary>Members are written in the order of their names, so the new one moves the others.</summary>
internal sealed record NewGoods(string Name, int Count, int Bonus = 0);

internal sealed record NewReceipt(long Total, List<NewGoods> Goods);

/// <summary>A machine without contract files.</summary>
[StateMachine("Store")]
internal sealed partial class OldStore
{
    private readonly Queue<Deferred<OldReceipt>> _waiting = new();
    private long _total;

    [Command]
    public OldReceipt Put(OldGoods goods) => new(_total += goods.Count, [goods]);

    [Command]
    public void PutLater(OldGoods goods, int delayMs, CommandContext context) => context.After(this, TimeSpan.FromMilliseconds(delayMs)).Put(goods);

    [Command]
    public Reply<OldReceipt> Compute(OldGoods goods) => Reply.From(_ => new OldReceipt(0, [goods]));

    [Command]
    public Reply<OldReceipt> Wait(OldGoods goods)
    {
        Reply<OldReceipt> reply = Reply.Defer(out Deferred<OldReceipt> ticket);
        _waiting.Enqueue(ticket);
        _total += goods.Count;
        return reply;
    }

    [Command]
    public void Hand(OldGoods goods, CommandContext context) => context.Complete(_waiting.Dequeue(), new OldReceipt(_total, [goods]));

    [Command]
    public long Clear() => _total = 0;

    [Command]
    public void Expire(CommandContext context) => context.After(this, TimeSpan.FromDays(1)).Expire();

    [Query]
    public OldReceipt Read() => new(_total, [new OldGoods("all", 1)]);

    [Query]
    public long Between(int start, int end) => _total + end - start;

    [Query]
    public long Plus(int n) => _total + n;
}

/// <summary>Its next build, with other signatures and one command replaced.</summary>
[StateMachine("Store")]
internal sealed partial class NewStore
{
    private readonly Queue<Deferred<NewReceipt>> _waiting = new();
    private long _total;

    [Command]
    public NewReceipt Put(NewGoods goods) => new(_total += goods.Count + goods.Bonus, [goods]);

    [Command]
    public void PutLater(NewGoods goods, int delayMs, CommandContext context) => context.After(this, TimeSpan.FromMilliseconds(delayMs)).Put(goods);

    [Command]
    public Reply<NewReceipt> Compute(NewGoods goods) => Reply.From(_ => new NewReceipt(0, [goods]));

    [Command]
    public Reply<NewReceipt> Wait(NewGoods goods)
    {
        Reply<NewReceipt> reply = Reply.Defer(out Deferred<NewReceipt> ticket);
        _waiting.Enqueue(ticket);
        _total += goods.Count;
        return reply;
    }

    [Command]
    public void Hand(NewGoods goods, CommandContext context) => context.Complete(_waiting.Dequeue(), new NewReceipt(_total, [goods]));

    [Command]
    public long Clear() => _total = 0;

    [Command]
    public long Negate() => _total = -_total;

    [Query]
    public NewReceipt Read() => new(_total, [new NewGoods("all", 1, Bonus: 9)]);

    [Query]
    public long Between(int end, int start) => _total + end - start;

    [Query]
    public long Plus([RenamedFrom("n")] int amount) => _total + amount;
}

/// <summary>A caller whose result has no conversion. Nodes refuse such a build as a peer.</summary>
[StateMachine("Store")]
internal sealed partial class RetypedStore
{
    private long _total;

    [Command]
    public bool Clear() => (_total = 0) == 0;
}
