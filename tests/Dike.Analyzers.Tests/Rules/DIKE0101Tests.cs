using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0101Tests
{
    [Fact]
    public Task ForeignAwaitsAndNondeterminism_NameTheirReplacements() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        [StateMachine] partial class M
        {
            [Workflow] static async WorkflowTask Run(ImmutableHashSet<string> all, WorkflowContext<M> flow)
            {
                await Task.Delay(1); // DIKE0101 use flow.Delay
                await Task.Run(() => 1); // DIKE0101 async WorkflowTask helper
                await Task.WhenAll(); // DIKE0101 WorkflowTask.WhenAll
                await Task.CompletedTask; // DIKE0101 [Effect]
                await using var lease = new Lease(flow); // DIKE0034 write try and finally
                await using (new Lease(flow)) { } // DIKE0034 write try and finally
                await foreach (int page in new Lease(flow)) { } // DIKE0034 write a while loop
                _ = Task.Run(() => 1); // DIKE0034 async WorkflowTask helper
                _ = Mail("a"); // DIKE0081 await flow.Start().Mail
                await flow.DelayUntil(DateTimeOffset.UtcNow); // DIKE0001 use flow.Time
                await flow.Start().Mail(Guid.NewGuid().ToString()); // DIKE0003 use flow.NewGuid()
                await Helper(flow); // DIKE0002 use flow.Random
                Console.WriteLine(); // DIKE0004 await flow.Start()
                foreach (string one in all) await flow.Start().Mail(one); // DIKE0005
                try { await flow.Start().Mail("a"); } catch (Exception) { } // DIKE0106 takes a cancel
                _ = new[] { "a" }.Select(async one => await flow.Start().Mail(one)); // DIKE0101 give the lambda a return type
            }

            static async WorkflowTask Helper(WorkflowContext flow) => await flow.Delay(TimeSpan.FromDays(new Random().Next(9)));
            static async Task Plain(WorkflowContext flow) => await flow.Delay(default); // DIKE0101 let Plain return WorkflowTask
            [Effect] static async Task Mail(string to) => await Task.Delay(1);

            class Lease(WorkflowContext flow)
            {
                public int Current => 1;
                public Lease GetAsyncEnumerator() => this;
                public async WorkflowTask<bool> MoveNextAsync() { await flow.Delay(default); return false; }
                public WorkflowTask DisposeAsync() => flow.Delay(default);
            }
        }
        """));
}
