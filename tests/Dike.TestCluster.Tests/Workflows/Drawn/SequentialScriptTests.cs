using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class SequentialScriptTests
{
    [Fact]
    public async Task DrawnWorkflows_MakeTheCallsOfTheModel_WhereverTheCancelComes()
    {
        var random = new Random(1);
        Dictionary<string, bool> declined = [];
        Dictionary<string, TaskCompletionSource> held = [];
        var desk = new Desk(path => declined[path] ? Mood.Declines : Mood.Quick) { Holds = held };
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1, Services = desk }.AddStateMachine<Player>(ring => ring.Partitions = 1));
        for (int run = 0; run < Tier.Pick(150, 1_000); run++)
        {
            string key = $"{run}:";
            var script = Script.Draw(random, Op.Catch, depth: 4);
            int cancelledCall = random.Next(6);
            var model = new SequentialModel(script, path => declined[path] = random.Next(5) == 0, cancelledCall);
            Exception? end = model.Run(key);
            IPlayer player = cluster.Client.Player(key);
            TaskCompletionSource? hold = model.IsCancelled ? held[model.Calls[cancelledCall]] = new() : null;
            desk.Attempts.Clear();

            await player.StartPlayAsync(script, script.Length - 1);
            if (hold is not null)
            {
                for (int look = 0; desk.Attempts.Count <= cancelledCall && look < 500; look++)
                {
                    await cluster.AdvanceTimeAsync(TimeSpan.FromMilliseconds(2));
                }

                await player.CancelAsync();
                hold.SetResult();
            }

            await cluster.RunUntilIdleAsync();
            WorkflowStatus status = await player.StatusAsync();
            string story = $"{key} {Script.Describe(script, script.Length - 1)}, cancelled in call {cancelledCall}: {status}";
            string[] calls = [.. desk.Attempts.Select(one => one.Path)];
            Assert.True(model.Calls.SequenceEqual(calls), $"{story}\n{string.Join(' ', calls)}");

            bool isOpen = end is IOException && end.Message.AsSpan().ContainsAny('F', 'C');
            WorkflowPhase phase = end is null ? WorkflowPhase.Completed
                : model.IsCancelled && !isOpen ? WorkflowPhase.Cancelled
                : WorkflowPhase.Failed;
            bool saysOpen = status.Error?.Contains("compensation is open", StringComparison.Ordinal) == true;
            Assert.True((phase, isOpen) == (status.Phase, saysOpen), story);
        }
    }
}
