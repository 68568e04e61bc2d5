using Dike.Analyzers.Libraries;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>
/// The classes of which the code of one machine can have an object: those that it constructs anywhere, and those that a codec makes (rapid type analysis; Bacon and Sweeney, 1996).
/// The <c>SystemClock</c> that only the host uses is no fault of a handler that asks an <c>IClock</c>.
/// </summary>
internal static class MadeTypes
{
    /// <summary>Where none of several is seen to be made, the object comes from somewhere else, and all count.</summary>
    /// <param name="link">Into one of the bodies that a call can run.</param>
    /// <param name="machine">A machine, or an abstract class that machines derive from.</param>
    /// <param name="engine">The engine.</param>
    public static bool Allow(Link link, INamedTypeSymbol machine, DeterminismEngine engine) =>
        link.Rivals.Length < 2 || CanExist(link.Target.Member.ContainingType, machine, engine) || !link.Rivals.Any(rival => CanExist(rival.ContainingType, machine, engine));

    /// <summary>The same for a finding of a library.</summary>
    /// <param name="premise">What it depends on.</param>
    /// <param name="machine">A machine, or an abstract class that machines derive from.</param>
    /// <param name="engine">The engine.</param>
    public static bool Allow(Premise premise, INamedTypeSymbol machine, DeterminismEngine engine) => engine.Remember(machine, () => Find(machine, engine)) is not { Types: { } made } all
        || all.OfLibraries.Any(premise.IsMetBy) || !made.OfType<ITypeSymbol>().Any(premise.IsRival);

    private static bool CanExist(INamedTypeSymbol type, INamedTypeSymbol machine, DeterminismEngine engine) =>
        type.TypeKind != TypeKind.Class || !engine.Reads(type) || engine.States.IsData(type)
        || engine.Remember(machine, () => Find(machine, engine)).Types?.Contains(type.OriginalDefinition) != false;

    /// <summary>A constructor runs that of its base class, so those are among them.</summary>
    private static Made Find(INamedTypeSymbol machine, DeterminismEngine engine)
    {
        Exploration[] reached =
        [
            .. from heir in engine.Types.MachinesIn(engine.Compilation.Assembly.GlobalNamespace).Where(one => Implementations.IsBelow(one, machine)).Prepend(machine)
               from root in MachineLevels.Of(heir).SelectMany(level => level.GetMembers()).Where(engine.Types.IsRoot).Concat(engine.Types.ConvertingMethods)
               select new Exploration(engine, Callee.Of(root), CheckOptions.Defaults, _ => true),
        ];
        ISymbol[] members = [.. reached.SelectMany(one => one.Visits).Select(pair => pair.Visit.Callee.Member)];
        IEnumerable<ISymbol> made = members.Where(member => member is IMethodSymbol { MethodKind: MethodKind.Constructor }).Select(constructor => constructor.ContainingType);
        return new(reached.Any(one => one.Cut is not null) ? null : new(made, SymbolEqualityComparer.Default), Array.FindAll(members, member => !engine.Reads(member)));
    }

    /// <param name="Types">Null where that is too much to look at.</param>
    /// <param name="OfLibraries">The members of other assemblies that the code runs, and that may make more.</param>
    private sealed record Made(HashSet<ISymbol>? Types, ISymbol[] OfLibraries);
}
