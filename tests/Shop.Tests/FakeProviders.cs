using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace Shop.Tests;

/// <summary>Like real providers, these ignore a repeat with the same idempotency key.</summary>
public sealed class FakeProviders : IPayments, ICarrier, IMailer
{
    private readonly ConcurrentDictionary<Guid, long> _payments = [];

    public ConcurrentDictionary<Guid, string> Mails { get; } = [];

    public ConcurrentDictionary<Guid, string> Parcels { get; } = [];

    public ConcurrentQueue<Guid> Refunds { get; } = [];

    public bool IsDeclining { get; set; }

    public bool IsCarrierDown { get; set; }

    /// <summary>The call that takes effect and then times out: charge or ship.</summary>
    public string? LosesAnswersOf { get; set; }

    public long Revenue => _payments.Values.Sum();

    public IServiceCollection AddTo(IServiceCollection services) =>
        services.AddSingleton<IPayments>(this).AddSingleton<ICarrier>(this).AddSingleton<IMailer>(this);

    public Task<bool> ChargeAsync(string tenant, long cents, Guid idempotencyKey, CancellationToken token) =>
        AnswerAsync("charge", _payments.GetOrAdd(idempotencyKey, IsDeclining ? 0 : cents) > 0);

    public Task RefundAsync(Guid payment, CancellationToken token)
    {
        Refunds.Enqueue(payment);
        _payments[payment] = 0;
        return Task.CompletedTask;
    }

    public Task<string> ShipAsync(string order, string product, int count, Guid idempotencyKey, CancellationToken token) =>
        IsCarrierDown ? throw new HttpRequestException("No truck.") : AnswerAsync("ship", Parcels.GetOrAdd(idempotencyKey, order));

    public Task RecallAsync(string order, CancellationToken token) =>
        Task.FromResult(Parcels.Where(parcel => parcel.Value == order).Count(Parcels.TryRemove));

    public Task SendAsync(string address, string text, Guid idempotencyKey, CancellationToken token) =>
        Task.FromResult(Mails.TryAdd(idempotencyKey, $"{address}: {text}"));

    private Task<T> AnswerAsync<T>(string call, T answer) => call == LosesAnswersOf ? throw new TimeoutException() : Task.FromResult(answer);
}
