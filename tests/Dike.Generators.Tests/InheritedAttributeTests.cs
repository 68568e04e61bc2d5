using Dike.Generators.Parsing;
using Dike.Generators.Tests.Consumers;
using Dike.Wire;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Tests;

/// <summary>What the generated code does with declarations that do not stand on the machine itself.</summary>
public sealed class InheritedAttributeTests
{
    private const string Paid = "public sealed record Paid(int Cents);";

    [Fact]
    public void Publish_EventOfABaseClassInAnotherProject_Succeeds()
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.LoadWithProject(
                "[StateMachine] public partial class M : B;",
                Paid + "[Publishes<Paid>] public abstract class B { [Command] public void Pay(CommandContext c) => c.Publish(new Paid(1)); }"),
            "M");
        var replica = new LoneReplica(probe);
        replica.AppliedRing.Tables.RaiseLevel(FeatureLevels.Background);

        Assert.True(replica.Apply("Pay", []).KeepsChanges);
    }

    [Fact]
    public void UniqueRule_SetterNormalizes_SeesWhatCSharpReads()
    {
        const string Source = """
            public sealed record Profile { public string Email { get; init => field = value.Trim(); } = ""; }
            [StateMachine, DikeUnique("Email", "_profile.Email", nameof(Tenant))]
            public partial class M
            {
                private Profile _profile = new() { Email = " kim@example.org " };
                public M() => Tenant = " shop ";
                private string Tenant { get; set => field = value.Trim(); }
            }
            """;

        MachineProbe probe = MachineProbe.Of(Consumer.Of(Source).Load(), "M");

        Assert.Equal(["kim@example.org", "shop"], probe.Type.ReadUniqueMembers(probe.Import(probe.Export(probe.Create())))!);
    }

    [Theory]
    [InlineData("[field: RenamedFrom(\"Earlier\")] public int Count { get; set; }")]
    [InlineData("public int Id { get; set; } [RenamedFrom(\"Earlier\")] private int Count { get; set; }")]
    [InlineData("public int Count { get; } public Item([RenamedFrom(\"Earlier\")] int count) => Count = count;")]
    public void Rename_OnAnUnseenDeclarationInAnotherProject_IsNoted(string members)
    {
        const string Machine = "[StateMachine] public partial class M { private Item? _item; [Command] public void Set(Item item) => _item = item; }";

        MachineProbe probe = MachineProbe.Of(Consumer.LoadWithProject(Machine, $"public sealed class Item {{ {members} }}", hasFacts: true), "M");

        Assert.Contains("Earlier", probe.Contract.Notes, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[]", true)]
    [InlineData("[1, .. others]", true)]
    [InlineData("[with(StringComparer.Ordinal)]", false)]
    [InlineData("[with(comparer), 1]", false)]
    public void CollectionExpression_WithArguments_MayHaveAComparer(string value, bool hasNone) =>
        Assert.Equal(hasNone, Rankings.HasNoComparer(SyntaxFactory.ParseExpression(value)));

    [Theory]
    [InlineData("[other(1)]", true)]
    [InlineData("[with(1)]", false)]
    public void CollectionExpression_WithArguments_IsNotCopied(string value, bool isCopied)
    {
        CSharpCompilation project = Consumer.Compile(
            $"public class C {{ public List<int> All = {value}; public static int with(int n) => n; public static int other(int n) => n; }}");
        EqualsValueClauseSyntax initializer = project.SyntaxTrees[1].GetRoot(TestContext.Current.CancellationToken)
            .DescendantNodes().OfType<EqualsValueClauseSyntax>().Single();

        Assert.Equal(isCopied, new ComputedValues(project).Of(initializer) is not null);
    }
}
