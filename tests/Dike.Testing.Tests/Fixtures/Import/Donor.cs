using System.ComponentModel.DataAnnotations;

namespace Dike.Testing.Tests.Import;

public sealed record DonorCard([EmailAddress] string Email, [property: Compare("Email")] string? Again = null, [Required] string? City = null);

public sealed record Pledge
{
    public Pledge(int cents)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(cents);
        Cents = cents;
    }

    public int Cents { get; }
}

[StateMachine]
public sealed partial class Donor
{
    private int _total;

    [Command]
    public void Give([Range(1, 100)] int amount) => _total += amount;

    [Command]
    public void Register(DonorCard card) => _total = card.Email.Length;

    [Command]
    public void Promise(Pledge pledge) => _total += pledge.Cents;

    [Command]
    public void PromiseCents(int cents) => Promise(new Pledge(cents));

    [Query]
    public int Total() => _total;
}
