using Dike.Benchmarks.Killing;

namespace Dike.Benchmarks.Events;

internal sealed record Credited(long Amount, long Balance);

[StateMachine, Publishes<Credited>]
internal sealed partial class Publisher
{
    private long _balance;

    [Command]
    public void Deposit(long amount) => _balance += amount;

    [Command]
    public void Credit(long amount, CommandContext context) => context.Publish(new Credited(amount, _balance += amount));
}

/// <summary>Stands for a database that takes 5 ms for a batch.</summary>
internal sealed class Projection : IDikeConsumer
{
    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken) =>
        KilledCluster.PassAsync(5, cancellationToken);
}
