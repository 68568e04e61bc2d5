namespace Dike.Tests.Contracts;

/// <summary>What a command may schedule, and when; which commands there are to schedule is the generator's business.</summary>
public sealed class ScheduleTests
{
    private static readonly MethodContract Ring = new(1, "Ring", false, Consistency.Linearizable, "(long) -> void");
    private static readonly MachineContract Alarm = new("Alarm", StateScope.Key, 1, 1, "", "00", Ring);

    [Fact]
    public void After_DelayOutOfRange_Throws()
    {
        CommandContext context = CommandContext.ForTest();

        Assert.Throws<ArgumentOutOfRangeException>(() => context.After(this, TimeSpan.FromTicks(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => context.After(this, CommandContext.LongestDelay + TimeSpan.FromTicks(1)));
        context.After(this, TimeSpan.Zero);
        Assert.Empty(context.Scheduled);
    }

    [Fact]
    public void SetTimer_AfterTheCommand_Throws()
    {
        CommandContext context = CommandContext.ForTest();
        Schedule<ScheduleTests> schedule = context.After(this, TimeSpan.Zero);
        context.Freeze();

        Assert.Throws<InvalidOperationException>(() => Set(schedule));
        Assert.Throws<InvalidOperationException>(() => Set(default));
    }

    [Fact]
    public void SetTimer_CommandOfAnotherMachineInAHost_Throws()
    {
        var context = new CommandContext("Clock", 0, "k", 1, 1, default, 1, default, new Desk());

        Assert.Contains("'Ring' of 'Alarm'", Assert.Throws<InvalidOperationException>(() => Set(context.After(this, TimeSpan.Zero))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void SetTimer_MoreThanTheGroupMayHave_Throws()
    {
        var context = new CommandContext("Alarm", 0, "k", 1, 1, default, 1, default, new Desk(), timersLeft: 2);
        Schedule<ScheduleTests> schedule = context.After(this, TimeSpan.Zero);
        Set(schedule);
        Set(schedule);

        Assert.Throws<InvalidOperationException>(() => Set(schedule));
        Assert.Equal(2, context.Timers.Count);
    }

    private static void Set(Schedule<ScheduleTests> schedule) => schedule.SetTimer(Alarm, Ring, 5L, static (ref writer, value) => writer.WriteUnmanaged(value));

    private sealed class Desk : TicketDesk
    {
        public override bool IsOpen(long slot, CommandId commandId) => false;

        public override byte[] Encode<T>(T value, int level) => [];
    }
}
