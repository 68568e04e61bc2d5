namespace Dike.Testing.Workloads;

/// <summary>Its indexed members follow from the number of its highest write, so a late command changes nothing.</summary>
internal abstract class CrateBase
{
    private string? _shelf;
    private decimal _weight;
    private long _fees;
    private string[] _labels = [];
    private int[] _seals = [];

    public static string[] Labels => ["red", "RED", "green", "blue"];

    protected abstract int Number { get; set; }

    public static string? ShelfOf(int number) => number % 3 == 0 ? null : new string('s', number % 3);

    public static decimal WeightOf(int number) => ((number % 11) - 5) * (number % 2 == 0 ? 0.5m : 0.50m);

    public static string[] LabelsOf(int number) => [.. Labels.Where((_, place) => ((number >> place) & 1) == 1)];

    [Command]
    public void Put(int number)
    {
        Number = Math.Max(Number, number);
        _shelf = ShelfOf(Number);
        _weight = WeightOf(Number);
        _labels = LabelsOf(Number);
    }

    /// <summary>Each start of a node has another fee, so replicas differ unless they take it from the log.</summary>
    [Command]
    public Reply Charge(CommandContext context)
    {
        _fees += context.GetSetting<int>("Fee") + context.GetSetting<int[]>("Tolls", []).Sum();
        return Number == 0 ? Reply.Reject("empty") : Reply.Done;
    }

    /// <summary>Only some builds index the seals, so replicas differ unless they take the limited indexes from the log.</summary>
    [Command]
    public Reply Seal(int count)
    {
        _seals = [.. Enumerable.Range(_seals.Length, count)];
        return Number == 0 ? Reply.Reject("empty") : Reply.Done;
    }

    /// <summary>Must be rolled back.</summary>
    [Command]
    public Reply Spoil()
    {
        _weight++;
        _labels = ["spoiled"];
        return Reply.Reject("spoiled");
    }

#pragma warning disable CA1822 // A command is an instance method.
    [Command]
    public void Scrap(CommandContext context) => context.Forget();
#pragma warning restore CA1822

    [Query]
    public (string? Shelf, decimal Weight) Read() => (_shelf, _weight);

    [Query]
    public int Latest() => Number;
}

[StateMachine, StateIndex("ByPlace", "_shelf", "_weight")]
[StateIndex("ByLabel", "_labels", "_weight", IgnoreCase = ["_labels"]), StateIndex("BySeal", "_shelf", "_seals")]
internal sealed partial class Crate : CrateBase
{
    private int _number;

    protected override int Number { get => _number; set => _number = value; }
}

/// <summary>Has no index.</summary>
[StateMachine(nameof(Crate), ClientName = nameof(BareCrate))]
internal sealed partial class BareCrate : CrateBase
{
    private int _number;

    protected override int Number { get => _number; set => _number = value; }
}

/// <summary>Gives the name to another index.</summary>
[StateMachine(nameof(Crate), ClientName = nameof(WeighedCrate)), StateIndex("ByPlace", "_weight"), StateIndex("ByNumber", nameof(_number))]
internal sealed partial class WeighedCrate : CrateBase
{
    private int _number;

    protected override int Number { get => _number; set => _number = value; }
}

/// <summary>Its migration moves the indexed members.</summary>
[StateMachine(nameof(Crate), ClientName = nameof(WideCrate)), StateIndex("ByPlace", "_shelf", "_weight")]
[StateIndex("ByLabel", "_labels", "_weight", IgnoreCase = ["_labels"])]
internal sealed partial class WideCrate : CrateBase
{
    private long _number;

    protected override int Number { get => (int)_number; set => _number = value; }
}
