using Dike;

namespace Post;

/// <summary>Keys that must be created, and that expire.</summary>
[StateMachine(ExpireAfter = "30m")]
public sealed partial class Quote
{
    private Money _price;

    [Command(Creates = true)]
    public Money Open(Parcel parcel) => _price = Tariff.PriceOf(parcel);

    [Query]
    public Money Price() => _price;
}
