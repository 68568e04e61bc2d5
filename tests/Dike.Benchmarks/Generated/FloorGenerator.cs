using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Benchmarks.Generated;

/// <summary>Has the compiler find the machines in the usual way, which Dike's generator does not take, and does nothing with them.</summary>
internal sealed class FloorGenerator : IIncrementalGenerator
{
    /// <summary>For how many machines it was asked to write.</summary>
    public int Found { get; private set; }

    public void Initialize(IncrementalGeneratorInitializationContext context) => context.RegisterSourceOutput(
        context.SyntaxProvider.ForAttributeWithMetadataName(
            typeof(StateMachineAttribute).FullName!, static (node, _) => node is ClassDeclarationSyntax or RecordDeclarationSyntax or StructDeclarationSyntax, static (_, _) => 0),
        (_, _) => Found++);
}
