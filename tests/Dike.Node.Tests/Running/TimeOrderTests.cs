namespace Dike.Node.Tests.Running;

[StateMachine]
public sealed partial class Stamper
{
    private long _commands;
    private int _arrived;
    private int _early;

    [Command]
    public (long Commands, DateTimeOffset Time) Stamp(string to, CommandContext context)
    {
        context.Ask<Stamper>(to, nameof(Answered)).Arrive(context.Time);
        return (++_commands, context.Time);
    }

    [Command(Internal = true)]
    public DateTimeOffset Arrive(DateTimeOffset sentAt, CommandContext context)
    {
        _early += context.Time < sentAt ? 1 : 0;
        return context.Time;
    }

    [Command(Internal = true)]
    public void Answered(AskResult<DateTimeOffset> reply, CommandContext context)
    {
        _arrived++;
        _early += context.Time < reply.Value ? 1 : 0;
    }

    [Query]
    public (long Commands, DateTimeOffset Time) Look(QueryContext context) => (_commands, context.Time);

    [Query]
    public (int Arrived, int Early) Totals() => (_arrived, _early);
}

/// <summary>Real nodes on one clock, whose heartbeats are late by varying times.</summary>
public sealed class TimeOrderTests
{
    private const int Callers = 16;
    private const int Partitions = 4;

    [Fact]
    public async Task Time_NeverGoesBack_ForAKeyOrAlongARequest_WhileLeadersChange()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, (_, options) => options.StateMachines.Add<Stamper>());
        await cluster.Client.Admin.CreateRingAsync("Stamper", Partitions, 3);
        int rounds = Tier.Pick(quick: 40, full: 400);

        Task[] callers = [.. Enumerable.Range(0, Callers).Select(caller => CallAsync(cluster.Client, caller, rounds))];
        for (int move = 0; !callers.All(caller => caller.IsCompleted); move++)
        {
            try
            {
                await cluster.Client.Admin.Cluster.TransferLeadershipAsync("Stamper", move % Partitions, TestCluster.NameOf(move % 3));
            }
            catch (CommandRejectedException refusal) when (refusal.RejectionCode == "node-unusable")
            {
                // A node that has just started, or whose heartbeat is late, gets its turn later.
            }
        }

        await Task.WhenAll(callers);
        for (int caller = 0; caller < Callers; caller++)
        {
            IStamper key = cluster.Client.Stamper($"{caller}");
            (_, int early) = await Eventually.GetAsync(() => key.TotalsAsync(), totals => totals.Arrived == rounds, "all replies");
            Assert.Equal(0, early);
        }
    }

    private static async Task CallAsync(IDikeClient client, int caller, int rounds)
    {
        IStamper key = client.Stamper($"{caller}");
        DateTimeOffset last = default;
        for (int round = 0; round < rounds; round++)
        {
            Task<(long Commands, DateTimeOffset Time)> stamping = key.StampAsync($"{(caller + round) % Callers}");
            (long Commands, DateTimeOffset Time) during = await key.LookAsync();
            (long Commands, DateTimeOffset Time) stamp = await stamping;
            (_, DateTimeOffset after) = await key.LookAsync();

            DateTimeOffset[] times = during.Commands < stamp.Commands
                ? [last, during.Time, stamp.Time, after]
                : [last, stamp.Time, during.Time, after];
            Assert.Equal(times.Order(), times);
            last = after;
        }
    }
}
