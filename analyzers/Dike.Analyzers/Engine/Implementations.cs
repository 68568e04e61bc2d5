using Dike.Analyzers.Libraries;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>
/// Decides which bodies a virtual or interface call can run: those of all types of the projects that the receiver can have (class hierarchy analysis; Dean, Grove and
/// Chambers, 1995). The types are listed once, on the first such call.
/// </summary>
internal sealed class Implementations(Projects projects)
{
    private readonly Lazy<ILookup<ITypeSymbol, INamedTypeSymbol>> _heirs = new(() => (
        from type in projects.Types
        where type is { TypeKind: TypeKind.Class or TypeKind.Struct, IsAbstract: false, IsStatic: false }
        from parent in Above(type)
        select (parent, type)).ToLookup(pair => pair.parent.OriginalDefinition, pair => pair.type, (IEqualityComparer<ITypeSymbol>)SymbolEqualityComparer.Default));

    public static bool IsBelow(ITypeSymbol type, ITypeSymbol? parent) =>
        !type.OriginalDefinition.IsSame(parent?.OriginalDefinition) && Above(type).Any(above => above.OriginalDefinition.IsSame(parent?.OriginalDefinition));

    public static bool IsPublic(ISymbol? symbol) =>
        symbol is null || (symbol.DeclaredAccessibility is Accessibility.Public or Accessibility.Protected or Accessibility.ProtectedOrInternal && IsPublic(symbol.ContainingType));

    /// <summary>The body that a call of <paramref name="method"/> on an instance of exactly <paramref name="type"/> runs, or null if it is none of its members.</summary>
    public static IMethodSymbol? Running(IMethodSymbol method, ITypeSymbol type)
    {
        IMethodSymbol? declared = method.ContainingType.TypeKind == TypeKind.Interface ? Implementation(method, type) : method;
        IMethodSymbol? running = declared is null ? null : type.Methods(declared.Name).FirstOrDefault(member => IsOrOverrides(member, declared)) ?? declared;
        return running is { Arity: > 0 } && running.Arity == method.Arity ? running.ConstructedFrom.Construct([.. method.TypeArguments]) : running;
    }

    /// <summary>The classes of the projects of which there can be objects that are of the type.</summary>
    public IEnumerable<INamedTypeSymbol> HeirsOf(ITypeSymbol type) => _heirs.Value[type.OriginalDefinition].Where(heir => Above(heir).Any(above => CanBe(above, type)));

    /// <summary>What a call of an abstract method of the project runs, or an abstract class when it asks a property of its own, if all heirs have the same for that; otherwise the method itself.</summary>
    public IMethodSymbol OnlyOverride(IMethodSymbol method, IOperation call) =>
        method.IsAbstract && ((method.ContainingType.TypeKind == TypeKind.Class && call.Receiver().IsThis()) || (method is { MethodKind: MethodKind.Ordinary, IsStatic: false } && projects.Have(method)))
        && HeirsOf(method.ContainingType).Select(heir => Running(method, heir)).Distinct(SymbolEqualityComparer.Default).Take(2).ToArray() is { Length: 1 } bodies && bodies[0] is IMethodSymbol only
            ? only
            : method;

    public IEnumerable<Link> Resolve(CallEdge edge, Callee caller)
    {
        ITypeSymbol? receiver = (edge.IsOnThis ? caller.Self : null) ?? (edge.Receiver is null ? null : caller.Resolve(edge.Receiver));
        return edge is { Dispatch: not Dispatch.Direct, Target: IMethodSymbol method }
            ? Resolve(edge, caller, method, receiver is INamedTypeSymbol or IArrayTypeSymbol ? receiver : method.ContainingType)
            : [new Link(edge, caller.Calling(edge.Target, receiver), edge.IsDoubtful)];
    }

    private IEnumerable<Link> Resolve(CallEdge edge, Callee caller, IMethodSymbol method, ITypeSymbol receiver)
    {
        bool isExact = edge.Dispatch == Dispatch.Exact || receiver.IsSealed || (method.IsStatic && receiver.TypeKind != TypeKind.Interface);

        // Any object is an IDisposable or an IEnumerable of somebody. Those count where they are converted to one.
        IEnumerable<ITypeSymbol> heirs = isExact || receiver.IsOfFramework() ? [] : HeirsOf(receiver);
        IEnumerable<ITypeSymbol> types = isExact || !receiver.IsAbstract || !projects.Have(receiver) ? heirs.Prepend(receiver) : heirs;
        IMethodSymbol[] bodies =
        [
            .. types.Select(type => type.TypeKind == TypeKind.Interface ? method : Running(method, type)).DefaultIfEmpty(method.IsAbstract ? null : method).OfType<IMethodSymbol>()
                .Distinct<IMethodSymbol>(SymbolEqualityComparer.Default),
        ];
        bool isDoubtful = edge.IsDoubtful || (bodies.Where(body => !body.IsAbstract).Select(body => body.Definition()).Distinct(SymbolEqualityComparer.Default).Skip(1).Any() && IsPublic(receiver));

        // Every machine runs the handlers that it inherits, so there is no doubt about its overrides.
        return bodies.Where(body => !body.IsOfFramework())
            .Select(body => new Link(edge, caller.Calling(body, receiver), isDoubtful && !SymbolNames.HasAttribute(body.ContainingType, KnownNames.StateMachineAttribute)) { Rivals = bodies });
    }

    private static IEnumerable<ITypeSymbol> Above(ITypeSymbol type) => type.Levels().Concat(type.AllInterfaces);

    /// <summary>Whether two types are the same for some choice of type parameters, or by variance.</summary>
    private static bool CanBe(ITypeSymbol one, ITypeSymbol other) =>
        one is ITypeParameterSymbol || other is ITypeParameterSymbol
        || (one.OriginalDefinition.IsSame(other.OriginalDefinition) && one.Parts().SequenceEqual(other.Parts(), (a, b) => CanBe(a, b) || (IsVariant(one) && (IsBelow(a, b) || IsBelow(b, a)))));

    private static bool IsVariant(ITypeSymbol type) => type is INamedTypeSymbol named && named.TypeParameters.Any(parameter => parameter.Variance != VarianceKind.None);

    private static IMethodSymbol? Implementation(IMethodSymbol method, ITypeSymbol type) => (
        from implemented in type.AllInterfaces
        where CanBe(implemented, method.ContainingType)
        from member in implemented.GetMembers(method.Name)
        where member.OriginalDefinition.IsSame(method.OriginalDefinition)
        select type.FindImplementationForInterfaceMember(member) as IMethodSymbol).FirstOrDefault();

    private static bool IsOrOverrides(IMethodSymbol? member, IMethodSymbol method) =>
        member is not null && (member.OriginalDefinition.IsSame(method.OriginalDefinition) || IsOrOverrides(member.OverriddenMethod, method));
}
