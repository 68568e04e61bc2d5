using System.ComponentModel.DataAnnotations;
using Dike;
using Dike.Workflows;

namespace HttpApi;

public enum Size { Small = 1, Medium, Large }

public sealed record Guest([Required, EmailAddress, MaxLength(20)] string? Email, [property: Range(18, 120)] int Age = 18);

public abstract record Gift;

public sealed record Voucher([RegularExpression("[A-Z]{3}|[0-9]{3}")] string Code) : Gift;

public sealed class Party
{
    [StringLength(5, MinimumLength = 2, ErrorMessage = "{0}: {2} to {1} | é"), Display(Name = "The title")]
    public string Title { get; set; } = "ok";

    [Length(1, 2)]
    public List<Guest>? Guests { get; set; }

    public Dictionary<string, Guest>? Seats { get; set; }

    public Gift? Gift { get; set; }

    [Range(typeof(decimal), "0", "9.99", MinimumIsExclusive = true)]
    public decimal? Price { get; set; }

    [Range(typeof(DateOnly), "2025-01-01", "2025-12-31")]
    public DateOnly? Day { get; set; }

    [AllowedValues(HttpApi.Size.Small, HttpApi.Size.Large, null)]
    public Size? Size { get; set; }

    [DeniedValues("admin"), DataType(DataType.Text)]
    public string? Host { get; set; }

    [Url]
    public string? Site { get; set; }

    [MaxLength(2)]
    public byte[]? Logo { get; set; }
}

public sealed record Reading(Size Size, double Level, DateTime At);

public sealed record Tipped(int Amount);

public sealed class EvenAttribute : ValidationAttribute
{
    public override bool IsValid(object? value) => value is int number && number % 2 == 0;
}

[StateMachine, Publishes<Tipped>]
[StateIndex("ByTenant", nameof(_tenant), nameof(_total))]
public sealed partial class Jar
{
    private string _tenant = "";
    private string _giver = "";
    private int _total;

    [Command]
    public int Tip([Range(1, 100)] int amount, CommandContext context)
    {
        context.Publish(new Tipped(amount));
        return _total += amount;
    }

    [Command]
    public void Sign(string tenant, [MaxLength(8)] string giver)
    {
        _tenant = tenant;
        _giver = giver;
    }

    [Command]
    public void Plan(Party party) => _giver = party.Title;

    [Command]
    public void Split([Even] int ways) => _total /= Math.Max(ways, 1);

    [Command]
    public int Count(List<decimal> coins) => coins.Count;

    [Query]
    public string Read() => $"{_tenant}|{_giver}|{_total}";

    [Query]
    public bool IsFrom(string giver) => giver == _giver;

    [Query]
    public int Share([Range(1, 10)] int parts) => _total / Math.Max(parts, 1);

    [Query]
    public Reading Measure() => new(default, double.NaN, new DateTime(2025, 1, 31));
}

[StateMachine]
public sealed partial class Errand
{
    [Workflow]
    private static async WorkflowTask Run([Range(1, 3)] int tries, WorkflowContext<Errand> flow) => await flow.Start().Call();

    [Effect]
    private static Task Call() => throw new PermanentEffectException("password=hunter2");
}
