using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Identity;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Tests;

public sealed class WorkflowTests
{
    private const string Targets = """
        using Dike.Workflows;
        namespace Far;
        [StateMachine("the-stock")] public partial class Stock
        {
            [Command] public int Reserve(int count = 1) => 100;
            [Command] public void Release(params int[] counts) { }
        }

        [StateMachine] public partial class Parcel { [Workflow] static async WorkflowTask<long> Ship(string to, WorkflowContext flow) => 200; }
        """;

    private const string Order = """
        using Dike.Workflows;
        public sealed record Approval(string By);
        [StateMachine, Awaits<Approval>] public partial class M
        {
            [Workflow] private static async WorkflowTask<string?> Place([RenamedFrom("sum")] long cents, WorkflowContext<M> flow, int tries = 2)
            {
                var left = await flow.Ask<Far.Stock>("pen").Reserve();
                try { await flow.Signal<Approval>(); await flow.Ask<Far.Parcel>(flow.Key).Ship("home"); }
                finally { await flow.Ask<Far.Stock>("pen").Release(1, left); }
                return await flow.Start().Charge(cents + Fee()) ?? await flow.StartOver(cents, tries - 1);
            }

            static int Fee() => 300;
            [Effect] static Task<string?> Charge(long cents) => Task.FromResult<string?>("400");
            // more
        }
        """;

    private static readonly string Original = Build(Order, Targets);

    [SlowFact]
    public Task Generate_Workflow_ExactText()
    {
        var consumer = Consumer.Of(Order, Targets);
        consumer.AssertClean();
        return Verify(consumer.Files.Single(file => file.Key.StartsWith("Members.M.", StringComparison.Ordinal)).Value, "cs").UseFileName("Workflow");
    }

    /// <summary>Instances store it, so another hash here would strand them at an upgrade of Dike.</summary>
    [Fact]
    public void Pin_IsTheReleasedOne() => Assert.Equal("2c9edaa0f3bedfe2", PinOf(Original));

    [SlowTheory]
    [InlineData("100", "101", true, false)]
    [InlineData("200", "201", true, false)]
    [InlineData("400", "401", true, false)]
    [InlineData("// more", "[Effect] static Task Unused() => null!; [Query] public int Look() => 1;", true, false)]
    [InlineData("[Workflow] private", "[Workflow(Continues = \"abcd\")] internal", true, true)]
    [InlineData(
        "[Workflow] private static async WorkflowTask<string?> Place",
        "[Workflow] static async WorkflowTask<string?> Z(long cents, int tries, WorkflowContext flow) => null; "
        + "[Workflow(Retired = true)] static async WorkflowTask<string?> Place1",
        true,
        true)]
    [InlineData("300", "301", false, true)]
    [InlineData("count = 1", "count = 2", false, true)]
    [InlineData("string By", "string By, int Rank", false, true)]
    public void Edit_ChangesThePin_OnlyIfTheWorkflowReachesIt(string before, string after, bool keepsPin, bool needsHandover)
    {
        string edited = Build(Order.Replace(before, after, StringComparison.Ordinal), Targets.Replace(before, after, StringComparison.Ordinal));

        Assert.Equal((keepsPin, needsHandover), (PinOf(edited) == PinOf(Original), BuiltCode.Changed(Original, edited).Length > 0));
    }

    [SlowFact]
    public void TargetsOfAnotherProject_CanBeAwaited_AndTheirCodeIsNotPinned()
    {
        Assert.Equal(PinWith(Targets), PinWith(Targets.Replace("00", "01", StringComparison.Ordinal)));

        static string PinWith(string targets)
        {
            byte[] library = BuiltCode.Emit(Consumer.Generated(Consumer.Compile(targets).WithAssemblyName("Library")));
            return PinOf(BuiltCode.Of(Consumer.Compile(Order).AddReferences(MetadataReference.CreateFromImage(library)), library));
        }
    }

    private static string Build(params string[] sources) => BuiltCode.Of(Consumer.Compile(sources));

    private static string PinOf(string code) => code.Split('\n').Single(line => line.StartsWith("workflow Place", StringComparison.Ordinal))[^16..];
}
