using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Timers;

public abstract record Fee;

public sealed record FlatFee(decimal Amount) : Fee;

public sealed record RateFee(decimal Amount) : Fee;

public sealed record Invoice(string Name, List<Fee?> Fees, decimal? Tip, (int Count, double Weight) Load);

/// <summary>Each row of <see cref="Name"/> has a value, an equal one with other bytes, and one that differs.</summary>
[StateMachine]
public sealed partial class Reminders
{
    public const int Rows = 11;

    private static readonly DateTimeOffset Noon = new(2027, 1, 1, 12, 0, 0, TimeSpan.FromHours(2));

    public int Runs { get; private set; }

    [Command]
    public void Set(long value, CommandContext context) => Name(context.After(this, TimeSpan.FromHours(1)), value);

    [Command]
    public void Repeat(long value, CommandContext context) => Name(context.Every(this, TimeSpan.FromHours(1), perArguments: true), value);

    [Command]
    public void Stop(long value, CommandContext context) => Name(context.Cancel(this), value);

    [Command]
    public void SetAndStop(long value, CommandContext context)
    {
        Set(value, context);
        Stop(value + 1, context);
    }

    [Command]
    public void Price(decimal price) => Runs += price == 10.5m && Runs < 0 ? throw new InvalidOperationException("broken") : 1;

    [Command]
    public void Break(long runs) => Runs = (int)runs;

    [Command]
    public void Instant(string label, DateTimeOffset time, DateTime day) => Runs++;

    [Command]
    public void Floats(double wide, float narrow, Half half) => Runs++;

    [Command]
    public void Bill(Invoice invoice) => Runs++;

    [Command]
    public void Prices(HashSet<decimal> set, Dictionary<decimal, decimal[]> map) => Runs++;

    private static void Name(Schedule<Reminders> call, long value)
    {
        switch (value / 3)
        {
            case 0:
                call.Price(Pick(10.5m, 5.25m * 2, 105m));
                break;
            case 1:
                call.Price(Pick(0m, -0.000m, 0.0000000000000000000000000001m));
                break;
            case 2:
                call.Price(Pick(-100m, -100.00000000000000000000000000m, 100m));
                break;
            case 3:
                call.Instant("a", Pick(Noon, Noon.ToUniversalTime(), new(Noon.DateTime, TimeSpan.Zero)), default);
                break;
            case 4:
                call.Instant("a", Noon, Pick(new(5, DateTimeKind.Utc), new(5, DateTimeKind.Unspecified), new DateTime(6, DateTimeKind.Utc)));
                break;
            case 5:
                call.Floats(Pick(0.0, -0.0, -double.Epsilon), Pick(-0f, 0f, 0f), Pick(Half.Zero, Half.NegativeZero, Half.Zero));
                break;
            case 6:
                call.Bill(new("a", [null, Pick<Fee>(new FlatFee(1m), new FlatFee(1.0m), new RateFee(1m))], null, default));
                break;
            case 7:
                call.Bill(new("a", [], Pick<decimal?>(0m, 0.0m, null), (1, Pick(0.0, -0.0, 0.0))));
                break;
            case 8:
                call.Prices(Pick<HashSet<decimal>>([1m, 2m], [2m, 1.0m], [1m, 20m]), []);
                break;
            case 9:
                call.Prices([], new() { [Pick(1m, 1.0m, 2m)] = [3m], [Pick(2m, 2m, 1m)] = [] });
                break;
            default:
                call.Prices([], new() { [1m] = Pick<decimal[]>([1m, 2m], [1.0m, 2m], [2m, 1m]) });
                break;
        }

        TValue Pick<TValue>(TValue one, TValue equal, TValue other) => (value % 3) switch { 0 => one, 1 => equal, _ => other };
    }
}

public sealed class EqualArgumentsTests
{
    public static TheoryData<int> Values => [.. Enumerable.Range(0, Reminders.Rows).Select(row => 3 * row)];

    [Theory]
    [MemberData(nameof(Values))]
    public void Cancel_DropsOnlyEqualValues_AlsoOfTimersFromBeforeTheLevel(int value)
    {
        var machine = new AppliedMachine<Reminders>(FeatureLevels.Background);
        machine.Command("Set", value);
        machine.Command("Stop", value + 1);
        machine.Command("SetAndStop", value);
        Assert.Equal(2, machine.AppliedRing.Timers.Count);

        machine.Apply(LogEntry.RaiseLevel(FeatureLevels.EqualArguments));
        machine.Command("Stop", value + 2);
        Assert.Equal(2, machine.AppliedRing.Timers.Count);

        machine.Command("Stop", value + 1);
        machine.Command("SetAndStop", value);
        Assert.Equal(CallStatus.Done, machine.Transact(("Set", value, "key"), ("Stop", value + 1, "key")).Status);
        Assert.Equal(0, machine.AppliedRing.Timers.Count);
    }

    [Theory]
    [MemberData(nameof(Values))]
    public void Schedule_IsReplacedAndStopped_ByEqualValues(int value)
    {
        var machine = new AppliedMachine<Reminders>();
        machine.Command("Repeat", value);
        machine.Now += TimeSpan.FromMinutes(30);
        machine.Command("Repeat", value + 1);
        machine.Command("Repeat", value + 2);
        machine.Now += TimeSpan.FromMinutes(30);
        machine.Fire();
        Assert.Equal((2, 1), (machine.AppliedRing.Timers.Count, machine.State()!.Runs));

        machine.Command("Stop", value);
        Assert.Equal(1, machine.AppliedRing.Timers.Count);
    }

    [Fact]
    public void Cancel_DropsTheDeadLetterOfAnEqualValue()
    {
        var machine = new AppliedMachine<Reminders>();
        machine.Command("Break", -1);
        machine.Command("Set", 0);
        machine.Now += TimeSpan.FromHours(3);
        machine.Fire();
        Assert.Equal(DateTimeOffset.UnixEpoch.AddHours(1), Assert.Single(machine.AppliedRing.Outbox.DeadLetters.All).DueAt);

        machine.Command("Stop", 1);

        Assert.Equal(0, machine.AppliedRing.Outbox.DeadLetters.Count);
    }
}
