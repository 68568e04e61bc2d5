using Shop;

namespace Dike.Soak;

/// <summary>The shop's payments, parcels and mail. They succeed at once and remember nothing.</summary>
internal sealed class InstantProviders : IPayments, ICarrier, IMailer, IServiceProvider
{
    public object? GetService(Type serviceType) => serviceType.IsInstanceOfType(this) ? this : null;

    public Task<bool> ChargeAsync(string tenant, long cents, Guid idempotencyKey, CancellationToken token) => Task.FromResult(true);

    public Task RefundAsync(Guid payment, CancellationToken token) => Task.CompletedTask;

    public Task RecallAsync(string order, CancellationToken token) => Task.CompletedTask;

    public Task<string> ShipAsync(string order, string product, int count, Guid idempotencyKey, CancellationToken token) =>
        Task.FromResult($"Parcel {idempotencyKey}");

    public Task SendAsync(string address, string text, Guid idempotencyKey, CancellationToken token) => Task.CompletedTask;
}
