using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Contracts;

/// <summary>The source of the project that a handler runs, as the determinism rules follow it: helpers of any class, operators, overrides, and the constants that these use. Not what only reply delegates call.</summary>
/// <param name="machine">The handler's machine.</param>
/// <param name="written">The types that the machine writes.</param>
/// <param name="converting">The methods of their converters, which have a say in what any command starts from.</param>
/// <param name="engine">The engine.</param>
internal sealed class ReachedCode(INamedTypeSymbol machine, IEnumerable<INamedTypeSymbol> written, IMethodSymbol[] converting, DeterminismEngine engine)
{
    private readonly HashSet<ISymbol> _data = new(written.Append(machine).SelectMany(MachineLevels.Of).Select(level => level.OriginalDefinition), SymbolEqualityComparer.Default);

    /// <param name="handler">Where it begins, beside the machine's constructors.</param>
    /// <param name="names">The words in the handler and in the members that it names. The initializers of the machine's other members do not concern it.</param>
    public Reach From(IMethodSymbol handler, HashSet<string> names)
    {
        (Visit Visit, CallNode Node)[] visits =
            [.. machine.InstanceConstructors.Prepend(handler).Concat(converting).SelectMany(root => new Exploration(engine, Callee.Closed(root), CheckOptions.Defaults, link => Follows(link, names)).Visits)];
        visits = Array.FindAll(visits, pair => pair.Visit.Callee.Member.IsOf(engine.Compilation));
        var members = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        for (var open = new Stack<ISymbol>(visits.Select(pair => pair.Visit.Callee.Member)); open.Count > 0;)
        {
            ISymbol member = open.Pop();
            foreach (ISymbol constant in members.Add(member) ? ConstantsIn(member) : [])
            {
                open.Push(constant);
            }
        }

        // The defaults of the handler's parameters are in the contract.
        IEnumerable<(string, SyntaxNode)> parts =
            from member in members
            where !member.IsSame(handler.Definition()) && !member.IsNestedFunction() && !OnlyMakesData(member)
            from part in PartsOf(member)
            select ($"{member.ContainingType.Name}.{member.Name}", part);
        return new Reach(
            [.. parts],
            [.. visits.SelectMany(pair => new DeclaredFacts(pair.Node.Summary, pair.Visit.Callee, _data, engine).All()).Distinct()],
            members.SelectMany(member => engine.BodyOf(member)).SelectMany(body => body.Descendants())
                .Any(use => use.Symbol() is IPropertySymbol { Name: nameof(Version) } asked && asked.ContainingType.Is(KnownNames.CommandContext)));
    }

    /// <summary>What a generator has written changes with its version; what it was asked for stands in the attributes.</summary>
    private static IEnumerable<SyntaxNode> PartsOf(ISymbol member)
    {
        IEnumerable<SyntaxNode> declarations = ObjectMember.DeclarationsOf(member).Select(reference => reference.GetSyntax());
        ISymbol? asked = (member as IMethodSymbol)?.AssociatedSymbol is IPropertySymbol property ? property.PartialDefinitionPart : (member as IMethodSymbol)?.PartialDefinitionPart;
        IEnumerable<SyntaxNode> attributes = asked?.DeclaringSyntaxReferences.SelectMany(reference => reference.GetSyntax().ChildNodes().OfType<AttributeListSyntax>()) ?? [];
        return declarations.SelectMany(declaration => declaration is ArrowExpressionClauseSyntax ? [declaration] : declaration.ChildNodes())
            .Where(part => BodyHashes.IsBody(part, member.Name) || (part is ParameterListSyntax && !member.IsImplicitlyDeclared))
            .Concat(attributes).Where(part => !part.SyntaxTree.FilePath.EndsWith(".g.cs", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>A base class in another project is gone through, for the overrides that it runs.</summary>
    private bool Follows(Link link, HashSet<string> names) => link.Target.Member is var target
        && (target.IsOf(engine.Compilation) || (engine.Reads(target) && Implementations.IsBelow(machine, target.ContainingType))) && MadeTypes.Allow(link, machine, engine)
        && (target is IMethodSymbol or { IsStatic: true } || !_data.Contains(target.ContainingType) || names.Contains(target.Name));

    private IEnumerable<ISymbol> ConstantsIn(ISymbol member) =>
        engine.NodeOf(Callee.Of(member)).Summary.MemberUses.Select(use => use.Symbol()).OfType<IFieldSymbol>().Where(field => field.IsConst).Select(field => field.OriginalDefinition);

    /// <summary>These change whenever a member is appended, which changes no command; and the values of an enum are in the contract.</summary>
    private bool OnlyMakesData(ISymbol member) =>
        _data.Contains(member.ContainingType) && member is IMethodSymbol { MethodKind: MethodKind.Constructor } or { ContainingType.TypeKind: TypeKind.Enum };

    /// <param name="Parts">The pieces of source.</param>
    /// <param name="Shown">What the results depend on, and stands in none of those.</param>
    /// <param name="AsksForVersion">Whether it reads that of its context.</param>
    public sealed record Reach((string Name, SyntaxNode Code)[] Parts, string[] Shown, bool AsksForVersion);
}
