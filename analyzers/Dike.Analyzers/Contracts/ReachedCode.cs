using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Contracts;

/// <summary>The source of the project that a handler runs, as the determinism rules follow it: helpers of any class, operators, overrides, and the constants that these use. Not what only reply delegates call.</summary>
/// <param name="machine">The handler's machine.</param>
/// <param name="written">The types that the machine writes.</param>
/// <param name="engine">The engine.</param>
internal sealed class ReachedCode(INamedTypeSymbol machine, IEnumerable<INamedTypeSymbol> written, DeterminismEngine engine)
{
    private readonly HashSet<ISymbol> _data = new(written.Append(machine).SelectMany(MachineLevels.Of).Select(level => level.OriginalDefinition), SymbolEqualityComparer.Default);

    /// <param name="handler">Where it begins, beside the machine's constructors.</param>
    /// <param name="names">The words in the handler and in the members that it names. The initializers of the machine's other members do not concern it.</param>
    public IEnumerable<(string Name, SyntaxNode Code)> From(IMethodSymbol handler, HashSet<string> names)
    {
        var members = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        var open = new Stack<ISymbol>(
            from root in machine.InstanceConstructors.Prepend(handler)
            from pair in new Exploration(engine, Callee.Of(root), CheckOptions.Defaults, link => Follows(link, names)).Visits
            select pair.Visit.Callee.Member);
        while (open.Count > 0)
        {
            ISymbol member = open.Pop();
            foreach (ISymbol constant in members.Add(member) ? ConstantsIn(member) : [])
            {
                open.Push(constant);
            }
        }

        // The defaults of the handler's parameters are in the contract.
        return from member in members
               where !member.IsSame(handler.Definition()) && !member.IsNestedFunction() && !OnlyMakesData(member)
               from part in PartsOf(member)
               select ($"{member.ContainingType.Name}.{member.Name}", part);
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

    private bool Follows(Link link, HashSet<string> names) => link.Target.Member is var target && target.IsOf(engine.Compilation) && MadeTypes.Allow(link, machine, engine)
        && (target is IMethodSymbol or { IsStatic: true } || !_data.Contains(target.ContainingType) || names.Contains(target.Name));

    private IEnumerable<ISymbol> ConstantsIn(ISymbol member) =>
        engine.NodeOf(Callee.Of(member)).Summary.MemberUses.Select(use => use.Symbol()).OfType<IFieldSymbol>().Where(field => field.IsConst).Select(field => field.OriginalDefinition);

    /// <summary>These change whenever a member is appended, which changes no command; and the values of an enum are in the contract.</summary>
    private bool OnlyMakesData(ISymbol member) =>
        _data.Contains(member.ContainingType) && member is IMethodSymbol { MethodKind: MethodKind.Constructor } or { ContainingType.TypeKind: TypeKind.Enum };
}
