using Dike;

namespace Post;

/// <summary>Keys that must be created, and that expire.</summary>
[StateMachine(ExpireAfter = "30m")]
public sealed partial class Quote
{
    private Money _price;
    private DateTimeOffset _pickup;

    [Command(Creates = true)]
    public Money Open(Parcel parcel) => _price = Tariff.PriceOf(parcel);

    [Command]
    public DateTimeOffset Schedule(DateTimeOffset ready, string timeZone) => _pickup = Pickups.NextAfter(ready, timeZone);

    [Query]
    public DateTimeOffset NextPickup() => _pickup;

    [Query]
    public Money Price() => _price;
}
