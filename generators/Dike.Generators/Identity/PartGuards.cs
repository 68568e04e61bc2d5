using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Identity;

/// <summary>
/// Makes the <see cref="PartGuard"/>s of a machine. A class counts whole, so a member that is added for a guarded command changes every part
/// that uses the class. Hashing the code again without that member shows whether nothing else has changed in them.
/// </summary>
internal sealed class PartGuards(MachineShape machine, SourcePieces sources, LibraryFiles libraries)
{
    /// <summary>Source does not say which members are new, and each guess binds the machine's code once more.</summary>
    private const int MaxCombinedMembers = 3;

    public IEnumerable<PartGuard> All()
    {
        var code = new MachineParts(machine, sources, libraries);
        CodePart[] parts = code.All();
        SyntaxNode[] members =
        [
            .. parts.SelectMany(part => code.Reads[part.Name]).Where(read => VersionReads.NewestOf(read) >= machine.Version)
                .SelectMany(read => StatementOf(read).DescendantsAndSelf()).Select(SetOrCalled).OfType<ISymbol>().Where(MayBeAdded)
                .SelectMany(member => member.DeclaringSyntaxReferences).Select(reference => reference.GetSyntax()).Distinct()
                .Where(node => node is PropertyDeclarationSyntax or MethodDeclarationSyntax or ParameterSyntax or VariableDeclaratorSyntax),
        ];
        IEnumerable<SyntaxNode[]> guesses = members.Length > MaxCombinedMembers
            ? [members]
            : Enumerable.Range(1, (1 << members.Length) - 1).Select(bits => members.Where((_, at) => (bits & (1 << at)) != 0).ToArray());
        ILookup<string, string> earlier = guesses.SelectMany(PartsWithout).ToLookup(part => part.Name, part => part.Hash);
        return from part in parts
               let isInLibrary = libraries.WithDependencies(part.Libraries.Select(one => one.Name)).Any(library => library.ReadsVersion)
               let newest = isInLibrary ? VersionReads.Any : code.Reads[part.Name].Select(VersionReads.NewestOf).DefaultIfEmpty().Max()
               select new PartGuard(part.Name, newest, [.. earlier[part.Name].Prepend(part.Hash).Distinct()]);
    }

    private static IOperation StatementOf(IOperation operation) =>
        operation.Syntax is StatementSyntax || operation.Parent is null ? operation : StatementOf(operation.Parent);

    private static ISymbol? SetOrCalled(IOperation operation) => operation switch
    {
        IAssignmentOperation { Target: IMemberReferenceOperation target } => target.Member,
        IIncrementOrDecrementOperation { Target: IMemberReferenceOperation target } => target.Member,
        IInvocationOperation { Instance: IMemberReferenceOperation { Member: var member }, TargetMethod: var method }
            when SourcePieces.IsPlatform(method) => member,
        IInvocationOperation call => call.TargetMethod,
        IArgumentOperation { IsImplicit: false, Parent: IObjectCreationOperation, Parameter.IsOptional: true } argument => argument.Parameter,
        _ => null,
    };

    /// <summary>Code can reach an override or an overload without being edited.</summary>
    private bool MayBeAdded(ISymbol member) => sources.Declares(member) && member is { IsOverride: false, IsStatic: false }
        && member.ContainingType.GetMembers(member.Name).Length == 1
        && !MachineLevels.Of(machine.Type).Contains(member.ContainingType, SymbolEqualityComparer.Default);

    private CodePart[] PartsWithout(SyntaxNode[] members)
    {
        Compilation project = machine.Types.Compilation;
        foreach (IGrouping<SyntaxTree, SyntaxNode> file in members.GroupBy(member => member.SyntaxTree))
        {
            IEnumerable<SyntaxNode> whole =
                file.Select(node => node.Parent is VariableDeclarationSyntax { Variables.Count: 1 } field ? field.Parent! : node);
            SyntaxNode root = file.Key.GetRoot().RemoveNodes(whole, SyntaxRemoveOptions.KeepDirectives)!;
            root = root.ReplaceNodes(root.DescendantNodes().OfType<RecordDeclarationSyntax>(), (_, record) => WithoutEmptyBody(record));
            project = project.ReplaceSyntaxTree(file.Key, file.Key.WithRootAndOptions(root, file.Key.Options));
        }

        var type = (INamedTypeSymbol)DocumentationCommentId.GetFirstSymbolForDeclarationId(machine.Type.GetDocumentationCommentId()!, project)!;
        var shape = MachineShape.Of(type, SymbolNames.FindAttribute(type, KnownNames.StateMachineAttribute)!, project);
        return new MachineParts(shape, sources.For(project), libraries).All();
    }

    private static RecordDeclarationSyntax WithoutEmptyBody(RecordDeclarationSyntax record) => record.Members.Count > 0
        ? record
        : record.WithOpenBraceToken(default).WithCloseBraceToken(default).WithSemicolonToken(SyntaxFactory.Token(SyntaxKind.SemicolonToken));
}
