extern alias Analysis;

using Analysis::Dike.Analyzers;
using Analysis::Dike.Analyzers.Engine;
using Analysis::Dike.Analyzers.Proofs;
using Dike.Generators.Tests.Consumers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using MachineShape = Analysis::Dike.Generators.Shapes.MachineShape;

namespace Dike.Generators.Tests.Proofs;

/// <summary>The project of a user who has marked every command that the analyzers can prove.</summary>
internal static class ProvenProject
{
    private static readonly AttributeArgumentSyntax Mark = SyntaxFactory.ParseAttributeArgumentList("(Proven = true)")!.Arguments[0];

    public static Consumer Of(CSharpCompilation project)
    {
        Compilation generated = Consumer.Generated(project);
        var engine = new DeterminismEngine(generated, KnownTypes.TryCreate(generated)!);
        IEnumerable<AttributeSyntax> proven =
            from machine in engine.Types.MachinesIn(engine.Compilation.Assembly.GlobalNamespace)
            from proof in CommandProofs.Of(MachineShape.Of(machine, engine.Types.MachineAttribute(machine)!, engine.Compilation), _ => true, engine)
            where proof.Flaw is null
            select (AttributeSyntax)proof.Handler.Method.GetAttributes().Single(attribute => attribute.AttributeClass!.Name == nameof(CommandAttribute)).ApplicationSyntaxReference!.GetSyntax();
        return Consumer.Trusting(proven.GroupBy(attribute => attribute.SyntaxTree).Aggregate(project, (marked, file) => marked.ReplaceSyntaxTree(
            file.Key, file.Key.WithRootAndOptions(file.Key.GetRoot().ReplaceNodes(file, (_, attribute) => attribute.AddArgumentListArguments(Mark)), file.Key.Options))));
    }
}
