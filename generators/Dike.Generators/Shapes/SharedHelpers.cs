using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>
/// Finds the helpers of workflows that stand outside their classes. A helper is a method that names a <c>WorkflowContext&lt;T&gt;</c>,
/// or a type that holds one. Where T is a type parameter, every workflow that reaches the helper shares it.
/// </summary>
internal sealed class SharedHelpers(IEnumerable<SyntaxTree> files, Compilation compilation)
{
    private const string Context = "WorkflowContext";

    // An edit keeps the other files' trees, so only its own text is searched again.
    private static readonly ConditionalWeakTable<SyntaxTree, GenericNameSyntax[]> Mentions = new();

    private readonly (SyntaxNode Code, ITypeSymbol Machine)[] _helpers =
    [
        .. from mention in files.SelectMany(MentionsIn)
           let machine = compilation.GetSemanticModel(mention.SyntaxTree).GetTypeInfo(mention.TypeArgumentList.Arguments[0]).Type
           where machine is not null
           select (HelperOf(mention), machine),
    ];

    /// <summary>The helpers that any workflow can call.</summary>
    public IEnumerable<SyntaxNode> Generic => _helpers.Where(one => one.Machine is ITypeParameterSymbol).Select(one => one.Code).Distinct();

    /// <summary>Whether some code stands in a helper.</summary>
    public static bool Contain(SyntaxNode code) => MentionsIn(code.SyntaxTree).Any(mention => HelperOf(mention).Contains(code));

    /// <summary>The helpers whose steps a machine needs. One without a call of <c>Start</c> or <c>Ask</c> must add nothing to its contract.</summary>
    public IEnumerable<SyntaxNode> Of(INamedTypeSymbol machine)
    {
        if (_helpers.Length == 0)
        {
            return [];
        }

        List<SyntaxNode> found = [.. _helpers.Where(one => SymbolEqualityComparer.Default.Equals(one.Machine, machine)).Select(one => one.Code)];
        List<SyntaxNode> unreached = [.. Generic.Except(found)];
        var open = new Stack<SyntaxNode>(machine.DeclaringSyntaxReferences.Select(part => part.GetSyntax()).Concat(found));
        while (open.Count > 0 && unreached.Count > 0)
        {
            foreach (SyntaxNode helper in FindUsed(open.Pop(), unreached))
            {
                unreached.Remove(helper);
                found.Add(helper);
                open.Push(helper);
            }
        }

        return found.Where(MakesSteps);
    }

    private static GenericNameSyntax[] MentionsIn(SyntaxTree file) => Mentions.GetValue(file, static tree => tree.ToString().Contains(Context)
        ? [.. tree.GetRoot().DescendantNodes().OfType<GenericNameSyntax>().Where(IsForeignContext)]
        : []);

    private static bool IsForeignContext(GenericNameSyntax name)
    {
        string[] types = [.. name.Ancestors().OfType<TypeDeclarationSyntax>().Select(type => type.Identifier.ValueText)];
        return name.Identifier.ValueText == Context && types.Length > 0
            && !types.Contains(name.TypeArgumentList.Arguments[0].GetLastToken().ValueText);
    }

    private static SyntaxNode HelperOf(SyntaxNode mention) =>
        mention.Ancestors().First(outer => outer is MethodDeclarationSyntax or TypeDeclarationSyntax);

    private static IEnumerable<string> NamesDeclaredBy(SyntaxNode helper) =>
        from member in helper.DescendantNodesAndSelf(node => node is TypeDeclarationSyntax)
        let name = (member as MethodDeclarationSyntax)?.Identifier ?? (member as TypeDeclarationSyntax)?.Identifier
        where name is not null
        select name.GetValueOrDefault().ValueText;

    private List<SyntaxNode> FindUsed(SyntaxNode code, List<SyntaxNode> helpers)
    {
        HashSet<string> names = [.. helpers.SelectMany(NamesDeclaredBy)];
        SemanticModel model = compilation.GetSemanticModel(code.SyntaxTree);
        SyntaxNode[] used =
        [
            .. from name in code.DescendantNodes().OfType<SimpleNameSyntax>()
               where names.Contains(name.Identifier.ValueText)
               let meaning = model.GetSymbolInfo(name)
               from symbol in meaning.Symbol is { } bound ? [bound] : meaning.CandidateSymbols.ToArray()
               from declaration in symbol.OriginalDefinition.DeclaringSyntaxReferences
               select declaration.GetSyntax(),
        ];
        return helpers.FindAll(helper => used.Any(helper.Contains));
    }

    private bool MakesSteps(SyntaxNode helper) => helper.DescendantNodes().OfType<MemberAccessExpressionSyntax>().Any(access =>
        access.Name.Identifier.ValueText is "Start" or "Ask"
        && compilation.GetSemanticModel(access.SyntaxTree).GetTypeInfo(access.Expression).Type is { } receiver
        && WorkflowShape.IsContext(receiver));
}
