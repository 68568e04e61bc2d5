extern alias Analysis;

using System.Collections.Immutable;
using Dike.Generators.Tests.Consumers;
using Dike.Node;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Generators.Tests;

/// <summary>A machine never runs without its generated parts: the build fails, and a node refuses what an earlier build let pass.</summary>
public sealed class FailedGeneratorTests
{
    private const string Machine = """
        using Dike.Workflows;
        [StateMachine("Order")] public partial class M
        {
            [Workflow] static async WorkflowTask Go(WorkflowContext<M> flow) => await flow.Delay(TimeSpan.FromDays(Rules.Days()));
        }
        """;

    private const string Rules = "public static class Rules { public static int Days() => 3; }";

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("DikeGenerator", "DikeContracts.Shipped.txt")]
    [InlineData("IdentityGenerator", "App.DikeLibraries.txt")]
    [InlineData("FactsGenerator", "Library.DikeSources.txt")]
    public void Generator_ThatThrows_IsAnErrorThatNamesIt(string name, string unreadable)
    {
        IIncrementalGenerator[] all = [new DikeGenerator(), new IdentityGenerator(), new Analysis::Dike.Analyzers.FactsGenerator()];
        CSharpParseOptions options = Consumer.ParseOptions.WithPreprocessorSymbols("DIKE_FACTS");
        CSharpCompilation project = Consumer.Compile(Machine);
        project = project.RemoveAllSyntaxTrees()
            .AddSyntaxTrees(project.SyntaxTrees.Select(tree => CSharpSyntaxTree.ParseText(tree.GetText(), options, tree.FilePath)))
            .AddReferences(MetadataReference.CreateFromImage(Identity.BuiltCode.Emit(Consumer.Compile(Rules).WithAssemblyName("Library"))))
            .WithOptions(project.Options.WithGeneralDiagnosticOption(ReportDiagnostic.Default));

        CSharpGeneratorDriver.Create(all.Select(one => one.AsSourceGenerator()), [new Unreadable(unreadable)], options)
            .RunGeneratorsAndUpdateCompilation(project, out _, out ImmutableArray<Diagnostic> said, TestContext.Current.CancellationToken);

        Diagnostic failure = Assert.Single(said);
        Assert.Equal(("DIKE0000", DiagnosticSeverity.Error), (failure.Id, failure.Severity));
        Assert.Matches($"^Dike's {name} has failed.* InvalidDataException: The disk has failed. at [^\n]*$", failure.GetMessage(null));
    }

    [Fact]
    public void Node_MachineWithoutHashes_IsRefusedByName() => Assert.Contains(
        "The state machine Order lacks the hashes of its code",
        RefusalOf(Consumer.Built(Consumer.Compile(Machine, Rules), "DIKE_PROOFS", new BlockGenerator().AsSourceGenerator())),
        StringComparison.Ordinal);

    [SlowFact]
    public void Node_WorkflowWithoutItsBlocks_IsRefusedByName() => Assert.Contains(
        "The state machine Order lacks the list of its workflow's catch and finally blocks",
        RefusalOf(Consumer.Built(Consumer.Compile(Machine, Rules), "DIKE_PROOFS", new IdentityGenerator().AsSourceGenerator())),
        StringComparison.Ordinal);

    private static string RefusalOf(Consumer project)
    {
        var options = new DikeNodeOptions();
        MachineProbe.Of(project.Load(), "M").AddTo(options.StateMachines);
        return Assert.Throws<DikeConfigurationException>(() => OptionsCheck.Validate(options)).Message;
    }

    private sealed class Unreadable(string path) : AdditionalText
    {
        public override string Path => path;

        public override SourceText GetText(CancellationToken cancellationToken = default) => throw new InvalidDataException("The disk has failed.");
    }
}
