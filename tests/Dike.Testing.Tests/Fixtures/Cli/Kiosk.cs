namespace Dike.Testing.Tests.Cli;

[StateMachine, Publishes<Stocked>]
internal sealed partial class Kiosk
{
    private int _count;

    [Command]
    public void Stock(int count, CommandContext context)
    {
        _count += count;
        context.Publish(new Stocked(count));
    }

    [Command]
    public void Close(CommandContext context) => context.Forget();

    [Query]
    public Worth Value(int price) => new(_count, _count * price);

    internal sealed record Stocked(int Count);

    internal sealed record Worth(int Count, int Total);
}

/// <summary>A build whose result has as many bytes, with other meanings.</summary>
[StateMachine("Kiosk"), Publishes<Stocked>]
internal sealed partial class KioskWithTax
{
    private int _count;

    [Command]
    public void Stock(int count, CommandContext context)
    {
        _count += count;
        context.Publish(new Stocked(count));
    }

    [Query]
    public Worth Value(long price) => new(_count * price, 7);

    internal sealed record Stocked(long Count, string Aisle = "A");

    internal sealed record Worth(float Total, int Vat);
}

internal sealed class KioskAudit : IDikeConsumer
{
    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken) =>
        events.Any(one => one.Data is Kiosk.Stocked { Count: < 0 }) ? throw new FormatException("negative") : Task.CompletedTask;
}
