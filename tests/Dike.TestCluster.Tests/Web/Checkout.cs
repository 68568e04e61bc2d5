using System.Collections.Frozen;
using System.Collections.Immutable;
using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;

namespace Dike.TestCluster.Tests.Web.Checkouts;

internal sealed class Price
{
    public Price(int cents)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(cents);
        if (cents > 1000)
        {
            throw new BadHttpRequestException("That is too dear.");
        }

        Cents = cents;
    }

    public int Cents { get; }
}

internal sealed class Mailbox(string text)
{
    public string Text { get; } = text.Trim().ToUpperInvariant();
}

internal sealed class PayCard
{
    private readonly string _pin = "1234";

    public string Number { get => "****" + field[^4..]; init; } = "0000";

    public bool IsAdmin { get; private set; }

    [JsonPropertyName("has-pin")]
    public bool HasPin => _pin.Length > 0;
}

internal sealed record CardAdded(PayCard Card);

internal sealed record Stay(int From, int To) : IValidatableObject
{
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) => To > From ? [] : [new("It ends too early.", [nameof(To)])];
}

internal sealed record Signup(string Password, [property: Compare("Password")] string Again, Stay[] Stays);

internal sealed record Fragile(int Parts)
{
    public int Share => 12 / Parts;
}

internal sealed class Receipt
{
    public Guid Id { get; init; } = Guid.NewGuid();
}

internal sealed record Coupon(string Code)
{
    public static bool TryParse(string text, [NotNullWhen(true)] out Coupon? coupon)
    {
        coupon = text.StartsWith("C-", StringComparison.Ordinal) ? new(text[2..]) : null;
        return coupon is not null;
    }
}

internal sealed class Minted
{
    private Minted(int cents) => Cents = cents;

    public int Cents { get; }

    public static Minted From(int cents) => new(cents);
}

internal readonly struct Weight(int grams)
{
    public int Grams { get; } = grams;
}

internal abstract record Tender;

[RenamedFrom("Cheque")]
internal sealed record Draft([RenamedFrom("Sum")] long Cents) : Tender;

internal sealed record Odds(
    IReadOnlySet<int>? Set = null, SortedDictionary<string, long>? Sorted = null, FrozenSet<string>? Frozen = null, BigInteger? Huge = null,
    List<(long Id, (int, int) At)>? Tuples = null, Dictionary<DayOfWeek, decimal?>? Days = null, Tender? Tender = null, DateTime? At = null,
    ImmutableArray<int> Unset = default, (int A, int B, int C, int D, int E, int F, int G, int H)? Wide = null);

internal sealed class ReversedConverter : JsonConverter<Coupon>
{
    public override Coupon Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(string.Concat(reader.GetString()!.Reverse()));

    public override void Write(Utf8JsonWriter writer, Coupon value, JsonSerializerOptions options) =>
        writer.WriteStringValue(string.Concat(value.Code.Reverse()));
}

internal abstract class Register
{
    [Command]
    public virtual int Refund(int cents) => cents;

    [Command]
    public virtual int Charge([Range(1, 100)] int cents) => cents;
}

/// <summary>Its types have code in their constructors, accessors and rules.</summary>
[StateMachine, Publishes<CardAdded>, StateIndex("ByEmail", nameof(_email)), DikeUnique("Email", nameof(_email))]
internal sealed partial class Checkout : Register
{
    private PayCard _card = new();
    private string? _email;
    private int _total;

    public override int Refund([Range(1, 100)] int cents) => -cents;

    [Command]
    public override int Charge(int cents) => _total += cents;

    [Command]
    public int Buy(Price price) => _total += price.Cents;

    [Command]
    public void Join(Mailbox mailbox) => _email = mailbox.Text;

    [Command]
    public void Add(PayCard card, CommandContext context)
    {
        _card = card;
        context.Publish(new CardAdded(new() { Number = "12349010" }));
    }

    [Command]
    public void Book(Signup signup, [Range(1, 100)] decimal deposit = 1) => _total += signup.Stays.Length + (int)deposit;

    [Command]
    public Fragile Break(int parts)
    {
        _total++;
        return new(parts);
    }

    [Command]
    public Guid File(Receipt receipt) => receipt.Id;

    [Command]
    public Odds Echo(Odds odds) => odds;

    [Command]
    public Coupon Redeem(Coupon theCoupon) => new(theCoupon.Code + "!");

    [Command]
    public void Mint(Minted coin) => _total += coin.Cents;

    [Command]
    public void Weigh(Weight weight) => _total += weight.Grams;

    [Query]
    public PayCard Card() => _card;

    [Query]
    public int Total() => _total;

    [Query]
    public string Quote(Coupon[] coupons, Price? price) => $"{string.Join('+', coupons.Select(one => one.Code))}|{price?.Cents}";
}
