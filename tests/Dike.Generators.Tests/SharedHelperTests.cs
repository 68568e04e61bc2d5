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

    [Theory]
    [InlineData("100", "101", "RunOne RunTwo")]
    [InlineData("200", "201", "")]
    [InlineData("+ 7", "+ 8", "RunTwo")]
    public void EditOfAHelper_ChangesThePinsOfItsUsers(string before, string after, string changed)
    {
        string[] edited = PinsOf(Machines.Replace(before, after, StringComparison.Ordinal), Helpers.Replace(before, after, StringComparison.Ordinal));

        IEnumerable<string> names = edited.Except(PinsOf(Machines, Helpers)).Select(line => line.Split(' ', '\t')[1]);
        Assert.Equal(changed, string.Join(' ', names.Distinct().Order(StringComparer.Ordinal)));
    }

    private static string[] PinsOf(params string[] sources) =>
        [.. BuiltCode.Of(Consumer.Compile(sources)).Split('\n').Where(line => line.StartsWith("workflow Run", StringComparison.Ordinal))];
}
