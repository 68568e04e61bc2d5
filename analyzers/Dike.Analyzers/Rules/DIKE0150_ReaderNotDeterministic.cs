using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>
/// Each replica runs a type's constructor and setters when it reads a command or a snapshot. It then assigns the stored values, so an initial
/// <c>Guid.NewGuid()</c> is harmless. Code that can throw is not, nor is code that uses an object which the reader cannot assign again.
/// </summary>
internal static class DIKE0150_ReaderNotDeterministic
{
    public const string Id = "DIKE0150";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Code that restores a type is not deterministic",
        "Each replica runs this code when it reads or writes '{0}', and may get another result: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Serialization runs constructors and accessors on every replica, and again on replay.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine, DeterminismEngine engine, CheckOptions options)
    {
        HashSet<Location> ofQueries =
        [
            .. machine.Handlers.Where(handler => handler.IsQuery && !ReplicatedQueries.Contain(handler.Method, engine.Compilation))
                .SelectMany(query => query.WireParameters).SelectMany(parameter => parameter.Locations),
        ];
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        return
            from part in TypePart.AllOf(machine).Where(part => part.IsState).Concat(TypePart.OfArguments(machine))
            where part.Shape.Object is not null && !ofQueries.Contains(part.Location) && seen.Add(part.Shape.Type)
            from fault in FaultsOf(part.Shape, machine.Types, engine, options).Take(1)
            let advice = fault.Fault == Fault.Unknown ? fault.Advice : "move it into a factory method or the handler"
            select part.Report(Descriptor, part.Path, new PathWording(null).PathOf(fault.Steps), advice);
    }

    private static IEnumerable<Finding> FaultsOf(TypeShape type, TypeClassifier types, DeterminismEngine engine, CheckOptions options)
    {
        ObjectShape shape = type.Object!;
        return
            from root in RootsOf(shape, type.Type, types)
            where engine.Reads(root) || engine.Libraries.IsOfUser(root.ContainingAssembly)
            where engine.Catalogue.Find(root) is null && !options.Assumes(root)
            let reached = new Exploration(engine, Callee.Closed(root), options, link => !link.IsJudged && !options.Assumes(link.Target.Member))
            from finding in reached.Findings
            where finding is { Verdict: Verdict.Error, Fault: <= Fault.Unknown } && options.Wants(finding) && Matters(finding, root, shape)
            select finding with { Steps = finding.Steps.Insert(0, new Step(root, null)) };
    }

    private static IEnumerable<IMethodSymbol> RootsOf(ObjectShape shape, ITypeSymbol type, TypeClassifier types)
    {
        if (SkippedConstructors.Always(shape, types))
        {
            yield break;
        }

        yield return shape.Constructor;
        foreach (IPropertySymbol set in shape.InitializerMembers.Select(index => shape.Members[index].Symbol).OfType<IPropertySymbol>())
        {
            if (set.SetMethod is { } setter)
            {
                yield return Implementations.Running(setter, type) ?? setter;
            }
        }

        // A member of another project is written through its getter, which a subclass may override.
        foreach (ObjectMember member in shape.Members.Where(member => member is { IsReadable: true, Field: null }))
        {
            if (member.Symbol is IPropertySymbol { GetMethod: { } getter } && Implementations.Running(getter, type) is { } running
                && !running.IsSame(getter))
            {
                yield return running;
            }
        }
    }

    private static bool Matters(Finding finding, IMethodSymbol root, ObjectShape shape)
    {
        if (root.MethodKind == MethodKind.PropertyGet || finding is { Fault: Fault.Unknown, Site: null })
        {
            return true;
        }

        var kept = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        kept.UnionWith(shape.Members.Where((member, index) => member.HasIdentity && !shape.FieldMembers.Contains(index)
            && (shape.ConstructorMembers.Contains(index) || root.MethodKind == MethodKind.PropertySet)).Select(member => member.Name));
        bool setsKept = root.AssociatedSymbol is { } property && kept.Contains(property.Name);
        return finding.Steps.Select(step => step.Site).OfType<SyntaxNode>().SelectMany(CodeAround).SelectMany(code => code.DescendantTokens()).Any(
            word => word.IsKind(SyntaxKind.ThrowKeyword) || (word.IsKind(SyntaxKind.FieldKeyword) && setsKept)
                || (word.IsKind(SyntaxKind.IdentifierToken)
                    && (word.ValueText.StartsWith("Throw", StringComparison.Ordinal) || kept.Contains(word.ValueText.TrimStart('_')))));
    }

    /// <summary>The initializer or outermost statement of a site, and the statements that use the locals which it declares.</summary>
    private static IEnumerable<SyntaxNode> CodeAround(SyntaxNode site)
    {
        // These stand for the implied call of a base constructor.
        if (site is ParameterListSyntax or TypeDeclarationSyntax)
        {
            return [];
        }

        if (site.AncestorsAndSelf().LastOrDefault(outer => outer is StatementSyntax { Parent: BlockSyntax }) is not { } statement)
        {
            return site.AncestorsAndSelf().Where(outer => outer is ConstructorInitializerSyntax or BaseTypeSyntax or AccessorDeclarationSyntax
                or ArrowExpressionClauseSyntax or MemberDeclarationSyntax).Take(1);
        }

        HashSet<string> locals = [.. statement.DescendantNodes().OfType<VariableDeclaratorSyntax>().Select(local => local.Identifier.ValueText)];
        return statement.Parent!.ChildNodes()
            .Where(other => other == statement || other.DescendantTokens().Any(word => locals.Contains(word.ValueText)));
    }
}
