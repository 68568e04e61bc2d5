using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// The calls of an abstract class that only its heirs can resolve, which may stand in other projects: those of its own virtual members, and of what its type parameters promise. They go into its
/// <see cref="Facts"/> and come back as edges, so that an override is judged as a part of the command or query that runs it.
/// </summary>
internal static class HeirCalls
{
    /// <summary>In front of the name of a type parameter, or alone for <c>this</c>: the receiver is the object itself, or a part of it.</summary>
    private const string OfObject = ".";

    public static bool AreMadeBy(ISymbol member) => member is { IsStatic: false, ContainingType: { IsAbstract: true, TypeKind: TypeKind.Class } };

    /// <summary>A base class in yet another assembly may make more.</summary>
    public static bool AreAllSeenFrom(ISymbol member) => AreMadeBy(member) && !member.IsOfFramework()
        && member.ContainingType.Levels().All(level => level.SpecialType == SpecialType.System_Object || level.ContainingAssembly.IsSame(member.ContainingAssembly));

    /// <summary>For a handler without facts: all that it could make. It is not taken to give them the state, or each override that writes would be a fault of each query.</summary>
    public static IEnumerable<CallEdge> PossibleIn(ISymbol handler) =>
        from hook in handler.ContainingType.Levels().Where(level => !level.IsOfFramework()).SelectMany(level => level.GetMembers()).OfType<IMethodSymbol>()
        where hook.IsAbstract || hook.IsVirtual
        select new CallEdge(hook, null) { Receiver = handler.ContainingType, Dispatch = Dispatch.Virtual, IsLeftToHeirs = true, IsDoubtful = true };

    /// <summary>Those in all that a member reaches within its class and the base classes of that.</summary>
    public static IEnumerable<(IMethodSymbol Target, string Receiver)> In(Exploration reached, ISymbol member) =>
        from pair in AreMadeBy(member) ? reached.Visits : []
        where member.ContainingType.Levels().Any(level => level.OriginalDefinition.IsSame(pair.Visit.Callee.Member.ContainingType))
        from edge in pair.Node.Summary.Edges
        where edge is { IsReply: false, IsJudged: false, Dispatch: Dispatch.Virtual, Target: IMethodSymbol } && Implementations.IsPublic(edge.Target)
        let receiver = ReceiverOf(edge, pair.Visit.Callee, member.ContainingType)
        where receiver is not null
        select ((IMethodSymbol)edge.Target.OriginalDefinition, receiver);

    /// <summary>Null if this compilation has no such method or type parameter.</summary>
    public static CallEdge? Read(string target, string receiver, ISymbol member, Compilation compilation)
    {
        ITypeSymbol? type = receiver == OfObject ? member.ContainingType : member.ContainingType.TypeParameters.FirstOrDefault(parameter => parameter.Name == receiver.TrimStart(OfObject[0]));
        return type is null || DocumentationCommentId.GetFirstSymbolForDeclarationId(target, compilation) is not IMethodSymbol method ? null : new CallEdge(method, null)
        {
            Receiver = type,
            Dispatch = Dispatch.Virtual,
            IsLeftToHeirs = true,
            Passed = receiver.StartsWith(OfObject, StringComparison.Ordinal) ? [(Alias.Receiver, Alias.This)] : [],
        };
    }

    /// <summary>Whether the facts that name the call do not hold already what it leads to here.</summary>
    public static bool IsNews(Link link, Callee caller, Compilation compilation) => !link.Target.Member.IsSame(link.Edge.Target.OriginalDefinition)
        && (link.Target.Member.IsOf(compilation) || caller.Self?.IsOf(compilation) == true || !link.Target.Member.ContainingAssembly.IsSame(caller.Member.ContainingAssembly));

    private static string? ReceiverOf(CallEdge edge, Callee caller, INamedTypeSymbol owner) =>
        edge.IsOnThis ? OfObject
        : edge.Receiver is not null && caller.Resolve(edge.Receiver) is ITypeParameterSymbol open && open.ContainingSymbol.IsSame(owner)
            ? (edge.Passed.Any(passed => passed is { Ordinal: Alias.Receiver, Value: { Root: null, IsItself: true } }) ? OfObject : "") + open.Name
        : null;
}
