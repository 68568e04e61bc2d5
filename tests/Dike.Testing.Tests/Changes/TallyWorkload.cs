using Dike.Node;
using Dike.Testing.Workloads;

namespace Dike.Testing.Tests.Changes;

/// <summary>Only fills the logs of <see cref="Tally"/>, whose copies the tests check.</summary>
internal sealed class TallyWorkload(int seed) : Workload(seed)
{
    private int _calls;

    protected override string Machine => nameof(Tally);

    protected override bool Splits => false;

    protected override void AddMachine(StateMachineCollection machines) => machines.Add<DroppingTally>();

    protected override DikeTestClusterOptions DrawOptions(int nodes) =>
        base.DrawOptions(nodes).Configure(node => node.StateMachines.OptionsOf(Machine).MaxEventBytes = 4 << 10);

    protected override Task CheckAsync(SimulationContext run, bool isLast) => Task.CompletedTask;

    protected override async Task CallAsync(SimulationContext run)
    {
        string key = $"k{run.Random.Next(8)}";
        int other = run.Random.Next(8);
        int amount = run.Random.Next(1, 10);
        var options = new DikeCallOptions { IdempotencyKey = $"call-{++_calls}" };
        try
        {
            await (run.Random.Next(8) switch
            {
                0 => run.Client.Tally(key).LeaveAsync(),
                1 or 2 => run.Client.Tally(key, options).AddAsync(amount),
                3 or 4 => run.Client.Tally(key).SpreadAsync(other, amount),
                _ => run.Client.TransactAsync(transaction =>
                {
                    transaction.Tally(key).Spread(other, amount);
                    transaction.Tally($"k{other}").Add(amount);
                }),
            });
        }
        catch (DikeException)
        {
            await PauseAsync(run, 100);
        }
    }
}
