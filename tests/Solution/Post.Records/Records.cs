using System.ComponentModel.DataAnnotations;

namespace Post;

public enum Speed { Standard, Express }

public enum Stage { Booked, Paid, Delivered, Refunded }

public readonly record struct Money(long Cents);

public sealed record Address([StringLength(2, MinimumLength = 2)] string Country, string Town);

public sealed record Contact([EmailAddress] string Email, Address Home);

public sealed record Parcel(Address To, Speed Speed, [Range(1, 30_000)] int Grams);

public sealed record Label(string Text, Speed Speed);

public sealed record Stamped<T>(T Value, DateTimeOffset At);

public sealed record Statement(Contact? Contact, Money Balance);

public sealed record Credited(Money Amount);

public sealed record Redirect(Address To, bool IsFinal);

public sealed record Pickup(Pickup.Outcome Result)
{
    public enum Outcome { Collected, Refused }
}

public interface IPrinter
{
    Task<Label> PrintAsync(Address to, Speed speed);
}

public interface IBooks
{
    void Note(string key, long sequence, Credited credit);
}
