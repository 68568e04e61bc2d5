using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Identity;

namespace Dike.Generators.Tests;

public sealed class SharedHelperTests
{
    private const string Machines = """
        using Dike.Workflows;
        namespace App;
        [StateMachine] public partial class Stock { [Command] public int Reserve(int count) => count; [Command] public void Release() { } }
        [StateMachine] public partial class One
        {
            [Workflow] static async WorkflowTask RunOne(WorkflowContext<One> flow) => await Far.Shared.Take(flow);
        }

        [StateMachine] public partial class Two
        {
            [DikeWorkflowState] private int _left;
            [Workflow] static async WorkflowTask RunTwo(WorkflowContext<Two> flow) => flow.State = await new Far.Holder<Two>(flow).Go() + 7;
        }

        [StateMachine] public partial class Other
        {
            [Workflow] static async WorkflowTask RunOther(WorkflowContext<Other> flow) => await Take(flow);
            static WorkflowTask Take(WorkflowContext flow) => flow.Delay(System.TimeSpan.Zero);
        }
        """;

    private const string Helpers = """
        using Dike.Workflows;
        namespace Far;
        public static class Shared
        {
            public static WorkflowTask<int> Take<T>(WorkflowContext<T> flow) where T : class => flow.Ask<App.Stock>("pen").Reserve(100);
            public static WorkflowTask Unused<T>(WorkflowContext<T> flow) where T : class => flow.Ask<App.Stock>("200").Release();
        }

        public sealed class Holder<T>(WorkflowContext<T> flow) where T : class { public WorkflowTask<int> Go() => Shared.Take(flow); }
        """;

    [Fact]
    public void OnlyWorkflowsThatReachAHelper_GetItsSteps()
    {
        var consumer = Consumer.Of(Machines, Helpers);
        consumer.AssertClean();

        Assert.Equal(["One", "Two"], MachinesWith("_ask_Stock_Reserve"));
        Assert.Empty(MachinesWith("Workflow_ask_Stock_Release"));

        IEnumerable<string> MachinesWith(string member) => ((string[])["One", "Other", "Two"]).Where(name => consumer.Files.Any(file =>
            file.Key.StartsWith($"Members.App.{name}.", StringComparison.Ordinal) && file.Value.Contains(member, StringComparison.Ordinal)));
    }

    [SlowTheory]
    [InlineData("Far.Shared.Take(flow)", "100", true)]
    [InlineData("new Far.Holder<M>(flow).Go()", "100", true)]
    [InlineData("Far.Shared.Take(flow)", "200", false)]
    public void EditOfAHelper_ChangesThePin_IfTheWorkflowReachesIt(string call, string edited, bool changesPin)
    {
        string machine = $$"""
            using Dike.Workflows;
            [StateMachine] public partial class M
            {
                [DikeWorkflowState] private int _left;
                [Workflow] static async WorkflowTask Run(WorkflowContext<M> flow) => flow.State = await {{call}};
            }
            """;

        Assert.Equal(changesPin, PinWith(Helpers) != PinWith(Helpers.Replace(edited, "999", StringComparison.Ordinal)));

        string PinWith(string helpers) => BuiltCode.Of(Consumer.Compile(machine, Machines, helpers)).Split('\n')
            .Single(line => line.StartsWith("workflow Run ", StringComparison.Ordinal));
    }
}
