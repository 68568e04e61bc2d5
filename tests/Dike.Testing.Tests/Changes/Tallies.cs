namespace Dike.Testing.Tests.Changes;

internal sealed record Counted(int Amount);

internal sealed record CountedWidely(long Amount, string Unit = "pieces");

internal sealed record Whistled(int Amount);

/// <summary>Leaves amounts in every kind of record. A stored snapshot has its code hashes, so it must not be edited.</summary>
[StateMachine("Tally"), Publishes<Counted>, Publishes<Whistled>, StateIndex("ByTotal", nameof(_total))]
internal sealed partial class Tally
{
    private int _total;

    [Effect]
    public static Task Mail(int amount) => throw new PermanentEffectException($"{amount}");

    [Command]
    public int Add(int amount, CommandContext context)
    {
        context.Publish(new Counted(amount));
        return _total += amount;
    }

    [Command]
    public void Spread(int other, int amount, CommandContext context)
    {
        context.After(this, TimeSpan.FromMilliseconds(100 * amount)).Add(amount);
        context.After(this, TimeSpan.FromMilliseconds(200 * amount)).Whistle(amount);
        context.Send<Tally>($"k{other}").Add(amount);
        context.Send<Tally>($"k{other}").Whistle(amount);
        context.Start(this).Mail(amount);
    }

    [Command]
    public void Whistle(int amount, CommandContext context) => context.Publish(new Whistled(_total += amount));

    [Command]
    public int Leave(CommandContext context)
    {
        context.Erase();
        return _total;
    }
}

/// <summary>The same, but its erasure drops pending work at every feature level.</summary>
[StateMachine("Tally"), Publishes<Counted>, Publishes<Whistled>, StateIndex("ByTotal", nameof(_total))]
internal sealed partial class DroppingTally
{
    private int _total;

    [Effect]
    public static Task Mail(int amount) => throw new PermanentEffectException($"{amount}");

    [Command]
    public int Add(int amount, CommandContext context)
    {
        context.Publish(new Counted(amount));
        return _total += amount;
    }

    [Command]
    public void Spread(int other, int amount, CommandContext context)
    {
        context.After(this, TimeSpan.FromMilliseconds(100 * amount)).Add(amount);
        context.After(this, TimeSpan.FromMilliseconds(200 * amount)).Whistle(amount);
        context.Send<Tally>($"k{other}").Add(amount);
        context.Send<Tally>($"k{other}").Whistle(amount);
        context.Start(this).Mail(amount);
    }

    [Command]
    public void Whistle(int amount, CommandContext context) => context.Publish(new Whistled(_total += amount));

    [Command]
    public int Leave(CommandContext context)
    {
        context.Erase(dropWork: true);
        return _total;
    }
}

/// <summary>Its next build has wider amounts, and has dropped a command, an effect and an event.</summary>
[StateMachine("Tally", ClientName = nameof(WideTally), Removed = ["method:Whistle", "method:Mail", "event:Whistled"])]
[Publishes<CountedWidely>(Name = nameof(Counted)), StateIndex("ByTotal", nameof(_total))]
internal sealed partial class WideTally
{
    private long _total;

    [Command]
    public long Add(long amount, CommandContext context)
    {
        context.Publish(new CountedWidely(amount));
        return _total += amount;
    }

    [Command]
    public void Spread(int other, long amount, CommandContext context) => context.Send<WideTally>($"k{other}").Add(amount + _total);

    [Command]
    public long Leave(CommandContext context)
    {
        context.Erase(dropWork: true);
        return _total;
    }
}

/// <summary>A build that lacks <see cref="Tally.Whistle"/>, and does not say that its calls may go.</summary>
[StateMachine("Tally", ClientName = nameof(TerseTally)), Publishes<Counted>]
internal sealed partial class TerseTally
{
    private int _total;

    [Command]
    public int Add(int amount) => _total += amount;
}

/// <summary>The one state of a partition is never packed.</summary>
[StateMachine("Tally", ClientName = nameof(SharedTally), Scope = StateScope.Partition)]
internal sealed partial class SharedTally
{
    private int _total;

    [Command]
    public int Add(int amount) => _total += amount;
}

[StateMachine("Tally", ClientName = nameof(WideSharedTally), Scope = StateScope.Partition)]
internal sealed partial class WideSharedTally
{
    private long _total;

    [Command]
    public long Add(long amount) => _total += amount;
}
