namespace Shop;

// An effect can run twice, so each provider gets its id as an idempotency key.
public interface IPayments
{
    /// <returns>False if the card was declined.</returns>
    Task<bool> ChargeAsync(string tenant, long cents, Guid idempotencyKey, CancellationToken token);

    /// <summary>Pays back the charge with this idempotency key. If there is none yet, it refuses one that comes later.</summary>
    Task RefundAsync(Guid payment, CancellationToken token);
}

public interface ICarrier
{
    /// <returns>The parcel's number.</returns>
    Task<string> ShipAsync(string order, string product, int count, Guid idempotencyKey, CancellationToken token);

    /// <summary>Stops the parcel of an order, if there is one.</summary>
    Task RecallAsync(string order, CancellationToken token);
}

public interface IMailer
{
    Task SendAsync(string address, string text, Guid idempotencyKey, CancellationToken token);
}

/// <summary>Moves no money, and prints mail. Cards have a limit of $5,000, and the carrier always fails to take a piano.</summary>
public sealed class DemoProviders : IPayments, ICarrier, IMailer
{
    public Task<bool> ChargeAsync(string tenant, long cents, Guid idempotencyKey, CancellationToken token) => Task.FromResult(cents <= 500_000);

    public Task RefundAsync(Guid payment, CancellationToken token) => Task.CompletedTask;

    public Task RecallAsync(string order, CancellationToken token) => Task.CompletedTask;

    public async Task<string> ShipAsync(string order, string product, int count, Guid idempotencyKey, CancellationToken token)
    {
        await Task.Delay(TimeSpan.FromSeconds(2), token);
        if (product == "piano")
        {
            throw new HttpRequestException("No truck is free.");
        }

        return $"Parcel {idempotencyKey.ToString()[^6..]}";
    }

    public Task SendAsync(string address, string text, Guid idempotencyKey, CancellationToken token) =>
        Console.Out.WriteLineAsync($"Mail to {address}: {text}");
}
