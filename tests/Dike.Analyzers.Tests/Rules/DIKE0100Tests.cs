using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0100Tests
{
    [Fact]
    public Task FaultyDeclaration_NamesItsFix() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        record Go; record Opaque(object Value);
        class A { [Workflow] static async WorkflowTask Run(WorkflowContext<A> flow) { } } // DIKE0100 mark the class
        [StateMachine] partial class B { [Workflow] async WorkflowTask Run(WorkflowContext<B> flow) { } } // DIKE0100 make it static
        [StateMachine] partial class C { [Workflow] static async Task Run(WorkflowContext<C> flow) { } } // DIKE0100 async WorkflowTask
        [StateMachine] partial class D { [Workflow] static async WorkflowTask Run(WorkflowContext<C> flow) { } } // DIKE0100 WorkflowContext<D>
        [StateMachine] partial class E { [Workflow] static async WorkflowTask Run(Opaque o, WorkflowContext flow) { } } // DIKE0100 'o' cannot
        [StateMachine(Version = 2)] partial class F { [Workflow] static async WorkflowTask Run(WorkflowContext flow) { } } // DIKE0100 Version
        [StateMachine] partial class G { [Workflow(KeepFor = "30")] static async WorkflowTask Run(WorkflowContext flow) { } } // DIKE0100 30d
        [StateMachine] partial class H { [Workflow(Continues = "v1")] static async WorkflowTask Run(WorkflowContext flow) { } } // DIKE0100 hashes
        [StateMachine] partial class J
        {
            [Workflow] static async WorkflowTask One(int n, WorkflowContext flow) { } // DIKE0100 Retired = true
            [Workflow] static async WorkflowTask Two(WorkflowContext flow) { }
            [Workflow(Retired = true)] static async WorkflowTask Old(long n, WorkflowContext flow) { } // DIKE0100 another type in One
            [Workflow(Retired = true)] static async WorkflowTask<int> Older(WorkflowContext flow) => 1; // DIKE0100 must return what One does
            [Effect] static Task<Opaque> Fetch() => null!; // DIKE0100 the value of the effect Fetch
            [Query] public int Status() => 1; // DIKE0100 needs the name 'Status'
        }

        [StateMachine] partial class K
        {
            [Workflow] static async WorkflowTask Run(WorkflowContext<K> flow) => await flow.Signal<Go>(); // DIKE0100 [Awaits<Go>]
            [Effect] static Task Mail() => null!;
        }

        static class Far { static WorkflowTask Help(WorkflowContext<K> flow) => flow.Start().Mail(); }
        static class Lost { static WorkflowTask Help(Box box) => box.Flow.Start().Mail(); } // DIKE0100 give it a parameter
        sealed class Box { public WorkflowContext<K> Flow => null!; }
        [StateMachine] partial class L
        {
            [DikeWorkflowState] readonly int _stage; // DIKE0100 readonly
            [Command] public void Go(CommandContext context) => context.Every(this, TimeSpan.FromDays(1)).Go();
            [Workflow(Reuse = DikeWorkflowReuse.AfterEnd, KeepFor = "1h")]
            static async WorkflowTask Run(WorkflowContext flow) { } // DIKE0100 schedule
        }
        """));

    [SlowFact]
    public Task OrdinaryWorkflow_IsClean() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        public sealed record Go(List<string> Items);
        [StateMachine, Awaits<Go>] public sealed partial class M
        {
            private string _note = "";

            [Command] public void Note(string note) => _note = note;
            [Command] public void Again(CommandContext context) => context.Send<M>("other").StartRun(1);

            [Workflow] static async WorkflowTask Run(int round, WorkflowContext<M> flow)
            {
                while (true)
                {
                    Go go = await flow.Signal<Go>();
                    go.Items.Add("more");
                    try { await WorkflowTask.WhenAll(go.Items.Select(async WorkflowTask<int> (one) => await flow.Start().Cancel(one))); }
                    catch (WorkflowStepException failure) { await flow.Ask<M>(flow.Key).Note(failure.Error); }
                    await flow.Ask<M>(flow.NewGuid().ToString()).Run(flow.Random.Next());
                    await flow.StartOver(round + 1);
                }
            }

            [Effect] static ValueTask<int> Cancel(string item) => new(1);
        }
        """));
}
