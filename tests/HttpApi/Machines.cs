using System.Text.Json;
using System.Text.Json.Serialization;
using Dike;
using Dike.Workflows;

namespace HttpApi;

public enum Plan { Free, [RenamedFrom("Gold")] Pro }

[Flags]
public enum Rights { Read = 1, Write = 2 }

public abstract record Payment;

public sealed record Card(string Number) : Payment;

public sealed record Cash(decimal Amount) : Payment;

public readonly record struct Sku(string Value);

/// <summary>One line of a bill.</summary>
/// <param name="Price">With tax.</param>
public sealed record Line([RenamedFrom("Title")] string Name, decimal Price, string? Note = null, Line[]? Parts = null);

public sealed class Label
{
    public string Text { get; set; } = null!;
}

public sealed record Login(string Name, [property: JsonIgnore] string Hash);

public sealed record Mixed(
    Plan Plan = Plan.Free, Rights Rights = 0, Payment? Payment = null, Sku? Sku = null, ulong Big = 0, double Real = 0, byte[]? Bytes = null,
    DateTimeOffset? At = null, TimeSpan? Span = null, HashSet<int>? Set = null, Dictionary<int, string>? Map = null, List<string?>? Gaps = null,
    Dictionary<Sku, string?>? Pairs = null, (int Row, string Seat)? Named = null, (int, string?)? Pair = null, JsonElement? Any = null,
    Label? Label = null, Line[]? Lines = null);

public sealed record Deposited(long Cents);

[StateMachine, Publishes<Deposited>]
[StateIndex("ByCity", nameof(_city), nameof(_cents))]
public sealed partial class Purse
{
    private string? _city;
    private long _cents;

    [Command(Creates = true)]
    public void Open(string? city = null) => _city = city;

    /// <summary>Adds <paramref name="cents"/> to the <see cref="Balance"/>.</summary>
    /// <param name="cents">More than zero.</param>
    /// <returns>The new balance.</returns>
    [Command]
    public Reply<long> Deposit(long cents, CommandContext context)
    {
        if (cents <= 0)
        {
            return Reply.Reject<long>("not-positive", "Deposit more than zero.");
        }

        context.Publish(new Deposited(cents));
        return _cents += cents;
    }

    /// <summary>Returns its argument.</summary>
    [Command("EchoBack", Creates = true)]
    public Mixed Echo(Mixed value) => value;

    [Command]
    public void Clear() => _cents = 0;

    [Query]
    public long Balance() => _cents;

    [Query]
    public string? City() => _city;

    [Query]
    public Login Owner() => new("ann", "secret");

    [Query]
    public string Filler(int length) => new('x', length);

    [Query]
    public string Spell(int[] numbers, int? top, Line? line, Plan plan = Plan.Pro) => $"{numbers.Sum()}|{top}|{line?.Name}|{plan}";

    [Command(Internal = true)]
    internal void Seize() => _cents = 0;
}

public sealed record Verdict(bool IsGranted);

[StateMachine, Awaits<Verdict>]
public sealed partial class Loan
{
    [Workflow]
    private static async WorkflowTask<long> Apply(long cents, WorkflowContext<Loan> flow) => (await flow.Signal<Verdict>()).IsGranted ? cents : 0;
}
