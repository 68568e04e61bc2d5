using Dike.Analyzers.Libraries;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>Code of the project that runs although no call in it says so: another assembly calls it back. Whether it does cannot be seen, so what is found there is at most a warning.</summary>
internal static class UnseenCallers
{
    /// <summary>A method of a base class from another assembly may run whatever heirs override for it, unless its facts say which of those it does.</summary>
    public static void AddOverrides(IMethodSymbol method, ITypeSymbol? receiver, SyntaxNode site, BodyCollector body)
    {
        if (receiver is not INamedTypeSymbol { TypeKind: TypeKind.Class } || receiver.IsOfFramework() || body.Engine.Reads(method) || method.IsAbstract || method.MethodKind == MethodKind.Constructor
            || method.ContainingType.SpecialType == SpecialType.System_Object || method.AssociatedSymbol?.IsStored() == true || (method.MethodKind == MethodKind.PropertyGet && method.IsOfFramework())
            || (HeirCalls.AreAllSeenFrom(method) && body.Engine.Libraries.IsKnown(method)))
        {
            return;
        }

        IEnumerable<IMethodSymbol> hooks =
            from heir in body.Engine.Implementations.HeirsOf(receiver)
            from own in heir.Levels().Where(level => body.Engine.Reads(level)).SelectMany(level => level.GetMembers()).OfType<IMethodSymbol>()
            where own is { IsImplicitlyDeclared: false, OverriddenMethod: { } hook } && !body.Engine.Reads(hook) && IsHook(hook)
            select own.OverriddenMethod!;
        foreach (IMethodSymbol hook in hooks.Distinct<IMethodSymbol>(SymbolEqualityComparer.Default))
        {
            body.AddEdge(new CallEdge(hook, site) { Receiver = receiver, Dispatch = Dispatch.Virtual, IsDoubtful = true });
        }
    }

    /// <summary>A generic member of a library may ask of a type of the project whatever its constraints promise.</summary>
    public static void AddConstraints(IMethodSymbol method, SyntaxNode site, BodyCollector body)
    {
        if (method.IsOfFramework() || body.Engine.Reads(method))
        {
            return;
        }

        foreach ((ITypeParameterSymbol parameter, ITypeSymbol argument) in method.TypeArguments().Where(pair => body.Engine.Reads(pair.Argument)))
        {
            if (parameter.HasConstructorConstraint && (argument as INamedTypeSymbol)?.InstanceConstructors.FirstOrDefault(one => one.Parameters.IsEmpty) is { } constructor)
            {
                body.AddEdge(new CallEdge(constructor, site) { IsDoubtful = true });
            }

            IEnumerable<ITypeSymbol> roles = parameter.ConstraintTypes.SelectMany(role => role.AllInterfaces.Prepend(role)).Where(role => role.TypeKind == TypeKind.Interface && !role.IsOfFramework());
            foreach (IMethodSymbol asked in roles.SelectMany(role => role.GetMembers()).OfType<IMethodSymbol>().Where(Symbols.CanBeOverridden))
            {
                body.AddEdge(new CallEdge(asked, site) { Receiver = argument, Dispatch = Dispatch.Virtual, IsDoubtful = true });
            }
        }
    }

    /// <summary>A public one of a library may as well be meant for reply code, as the <c>Send</c> of a message is. Those of <see cref="object"/> are followed where they are asked for.</summary>
    private static bool IsHook(IMethodSymbol method) => method.OverriddenMethod is { } above
        ? IsHook(above)
        : method.ContainingType.SpecialType != SpecialType.System_Object && (method.DeclaredAccessibility != Accessibility.Public || method.IsOfFramework());
}
