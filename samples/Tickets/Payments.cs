using Dike;

namespace Tickets;

/// <summary>A payment provider. A repeat with the same idempotency key must move no money.</summary>
public interface IPayments
{
    Task<string> ChargeAsync(string card, long cents, Guid idempotencyKey, CancellationToken token);

    Task RefundAsync(string receipt, Guid idempotencyKey, CancellationToken token);
}

/// <summary>Moves no money. The card "declined" fails, and the card "slow" takes longer than a hold lasts.</summary>
public sealed class DemoPayments : IPayments
{
    public async Task<string> ChargeAsync(string card, long cents, Guid idempotencyKey, CancellationToken token)
    {
        await Task.Delay(TimeSpan.FromSeconds(card == "slow" ? 22 : 1), token);
        return card == "declined" ? throw new PermanentEffectException("The card was declined.") : $"receipt-{idempotencyKey:N}";
    }

    public Task RefundAsync(string receipt, Guid idempotencyKey, CancellationToken token) => Task.Delay(TimeSpan.FromSeconds(1), token);
}
