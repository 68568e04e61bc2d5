namespace Dike.Testing.Tests.Indexes;

internal enum Stage : sbyte
{
    Void = -1,
    Open,
    Paid,
}

internal enum GrownStage : sbyte
{
    Void = -1,
    Open,
    Paid,
    Sent,
}

internal enum SwappedStage : sbyte
{
    Void = -1,
    Paid,
    Open,
}

internal readonly record struct Price(decimal Amount);

internal sealed record Buyer(int[] Before, string? City, Price? Limit);

internal sealed record Terms(string Tenant, Stage Stage, DateTimeOffset At, Buyer? Buyer);

[StateMachine]
[StateIndex("ByStage", nameof(_tenant), nameof(_stage), nameof(_at))]
[StateIndex("ByCity", "_buyer.City", "_buyer.Limit.Amount")]
internal sealed partial class Invoice
{
    private readonly StateList<string> _audit = [];
    private string _tenant = "";
    private Stage _stage;
    private DateTimeOffset _at;
    private Buyer? _buyer;

    [Command]
    public Reply Set(Terms terms, bool rejects = false)
    {
        (_tenant, _stage, _at, _buyer) = terms;
        _audit.Add(_tenant);
        return rejects ? Reply.Reject("asked") : Reply.Done;
    }

    [Command]
    public void Delete(CommandContext context) => context.Forget();

    [Query]
    public Reply<DateTimeOffset> Unless(Stage stage) => _stage == stage ? Reply.Reject("filtered") : _at;
}

[StateMachine("Wallet"), StateIndex("BySpent", nameof(_spent))]
internal sealed partial class IndexedWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Query]
    public long Spent() => _spent;
}

[StateMachine("Wallet"), StateIndex("BySpent", nameof(_spent))]
internal sealed partial class IndexedFeeWallet
{
    private int _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 2;

    [Query]
    public int Spent() => _spent;
}

[StateMachine("Wallet"), StateIndex("BySpent", nameof(_spent))]
internal sealed partial class IndexedWideWallet
{
    private long _spent;

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Query]
    public long Spent() => _spent;
}

internal abstract class BillBase<TStage>
    where TStage : struct
{
    private TStage _stage;

    [Command]
    public void Set(TStage stage) => _stage = stage;

    [Query]
    public TStage Read() => _stage;
}

[StateMachine("Bill"), StateIndex("ByStage", "_stage")]
internal sealed partial class Bill : BillBase<Stage>;

[StateMachine("Bill"), StateIndex("ByStage", "_stage")]
internal sealed partial class GrownBill : BillBase<GrownStage>;

[StateMachine("Bill"), StateIndex("ByStage", "_stage")]
internal sealed partial class SwappedBill : BillBase<SwappedStage>;

internal sealed record Scalars(
    bool Flag = false, char Letter = ' ', short Small = 0, long Large = 0, ulong Unsigned = 0, Int128 Huge = default, Half Rough = default,
    float Single = 0, double Real = 0, decimal Money = 0, Guid Id = default, DateTime Time = default, DateTimeOffset Instant = default,
    DateOnly Day = default, TimeOnly Clock = default, TimeSpan Span = default, string Text = "");

[StateMachine]
[StateIndex("Flag", "Flag"), StateIndex("Letter", "Letter"), StateIndex("Small", "Small"), StateIndex("Large", "Large")]
[StateIndex("Unsigned", "Unsigned"), StateIndex("Huge", "Huge"), StateIndex("Rough", "Rough"), StateIndex("Single", "Single")]
[StateIndex("Real", "Real"), StateIndex("Money", "Money"), StateIndex("Id", "Id"), StateIndex("Time", "Time"), StateIndex("Instant", "Instant")]
[StateIndex("Day", "Day"), StateIndex("Clock", "Clock"), StateIndex("Span", "Span"), StateIndex("Text", "Text")]
internal sealed partial class Sample : ISnapshotState<Scalars>
{
    private Scalars _values = new();

    [Command]
    public void Set(Scalars values) => _values = values;

    public Scalars Export() => _values;

    public void Import(Scalars snapshot) => _values = snapshot;
}
