using System.Globalization;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// The calls of an abstract class that only its heirs can resolve, which may stand in other projects: those of its own virtual members, and of what its type parameters promise. They go into its
/// <see cref="Facts"/> instead of what they lead to in its own project, and come back as edges. So an override is judged as a part of the command or query that runs it, and what it overrides is not.
/// </summary>
internal static class HeirCalls
{
    /// <summary>In front of the name of a type parameter, or alone for <c>this</c>: the receiver is the object itself, or a part of it.</summary>
    private const string OfObject = ".";

    /// <summary>The receiver is of the class, and may be another object.</summary>
    private const string OfAnother = "?";

    public static bool AreMadeBy(ISymbol member) => member is { IsStatic: false, ContainingType: { IsAbstract: true, TypeKind: TypeKind.Class } };

    /// <summary>A base class in yet another assembly may make more.</summary>
    public static bool AreAllSeenFrom(ISymbol member) => AreMadeBy(member) && !member.IsOfFramework()
        && member.ContainingType.Levels().All(level => level.SpecialType == SpecialType.System_Object || level.ContainingAssembly.IsSame(member.ContainingAssembly));

    /// <summary>For a handler without facts: all that it could make. It is not taken to give them the state, or each override that writes would be a fault of each query.</summary>
    public static IEnumerable<CallEdge> PossibleIn(ISymbol handler) =>
        from hook in handler.ContainingType.Levels().Where(level => !level.IsOfFramework()).SelectMany(level => level.GetMembers()).OfType<IMethodSymbol>()
        where hook.IsAbstract || hook.IsVirtual
        select new CallEdge(hook, null) { Receiver = handler.ContainingType, Dispatch = Dispatch.Virtual, IsLeftToHeirs = true, IsOnThis = true, IsDoubtful = true };

    /// <summary>Whether an edge in what a member of <paramref name="owner"/> reaches is one of them.</summary>
    public static bool Is(CallEdge edge, INamedTypeSymbol owner) => IsOpen(edge)
        && ((!edge.Target.IsOfFramework() && owner.Levels().Any(level => level.OriginalDefinition.IsSame(edge.Target.ContainingType.OriginalDefinition)))
            || (edge.Receiver as ITypeParameterSymbol)?.ContainingSymbol.IsSame(owner) == true);

    /// <summary>Behind the receiver stand the ordinals of the parameters that get a part of the object.</summary>
    public static IEnumerable<(IMethodSymbol Target, string Receiver)> In(Exploration reached, INamedTypeSymbol owner) =>
        from pair in reached.Visits
        from edge in pair.Node.Summary.Edges.Where(IsOpen)
        let receiver = ReceiverOf(edge, pair.Visit, owner)
        where receiver is not null
        let given = edge.Passed.Where(passed => IsOnObject(pair.Visit) && passed is { Ordinal: >= 0, Value: { Root: null, IsItself: true } } && !passed.Value.Hops.Any(hop => hop.Member?.IsTransient() == true))
        select ((IMethodSymbol)edge.Target.OriginalDefinition, string.Join(" ", given.Select(passed => passed.Ordinal.ToString(CultureInfo.InvariantCulture)).Distinct().Prepend(receiver)));

    /// <summary>Whether the edge that is read back gives the object to its receiver, so that the facts need not say what becomes of it there.</summary>
    public static bool HandsOn(CallEdge edge, Visit caller, INamedTypeSymbol owner, int ordinal) =>
        ordinal == Alias.Receiver && Is(edge, owner) && ReceiverOf(edge, caller, owner)?.StartsWith(OfObject, StringComparison.Ordinal) == true;

    /// <summary>Null if this compilation has no such method or type parameter.</summary>
    public static CallEdge? Read(string target, string whose, ISymbol member, Compilation compilation)
    {
        string[] words = whose.Split(' ');
        string receiver = words[0];
        ITypeSymbol? type = receiver is OfObject or OfAnother ? member.ContainingType : member.ContainingType.TypeParameters.FirstOrDefault(parameter => parameter.Name == receiver.TrimStart(OfObject[0]));
        return type is null || DocumentationCommentId.GetFirstSymbolForDeclarationId(target, compilation) is not IMethodSymbol method ? null : new CallEdge(method, null)
        {
            Receiver = type,
            Dispatch = Dispatch.Virtual,
            IsLeftToHeirs = true,
            IsOnThis = receiver == OfObject,
            Passed =
            [
                .. receiver.StartsWith(OfObject, StringComparison.Ordinal) ? new[] { (Alias.Receiver, Alias.This) } : [],
                .. method.Parameters.Where(parameter => words.Contains(parameter.Ordinal.ToString(CultureInfo.InvariantCulture))).Select(parameter => (parameter.Ordinal, Alias.This.Enter(new Hop(parameter.Type))!)),
            ],
        };
    }

    /// <summary>Whatever other object a machine's base class asks, that is no machine of another class.</summary>
    public static bool CanRun(Link link, Callee caller, KnownTypes types) => caller.Self is not { } self || !types.IsMachine(link.Target.Member.ContainingType)
        || link.Target.Member.ContainingType.IsSame(self) || Implementations.IsBelow(link.Target.Member.ContainingType, self);

    private static bool IsOpen(CallEdge edge) => edge is { IsReply: false, IsJudged: false, Dispatch: Dispatch.Virtual, Target: IMethodSymbol } && Implementations.IsPublic(edge.Target);

    private static string? ReceiverOf(CallEdge edge, Visit caller, INamedTypeSymbol owner) =>
        edge.Receiver is not null && caller.Callee.Resolve(edge.Receiver) is ITypeParameterSymbol open && open.ContainingSymbol.IsSame(owner)
            ? (IsOnObject(caller) && edge.Passed.Any(passed => passed is { Ordinal: Alias.Receiver, Value: { Root: null, IsItself: true } }) ? OfObject : "") + open.Name
        : !Is(edge, owner) ? null
        : edge.IsOnThis && IsOnObject(caller) ? OfObject
        : OfAnother;

    /// <summary>Whether <c>this</c> is there what it was at the start.</summary>
    private static bool IsOnObject(Visit visit) =>
        visit.From is null || ((visit.Link!.Edge is { IsOnThis: true } or { Call: null, IsLeftToHeirs: false } || visit.Callee.Member.IsNestedFunction()) && IsOnObject(visit.From));
}
