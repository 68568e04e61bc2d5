using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>
/// Domain code that asks a <c>TimeProvider</c> may be given one of the project's own around <c>context.Time</c>, whose overrides are followed where it becomes one. Nobody injects anything into a
/// machine, so any other comes from <c>TimeProvider.System</c>, a static member or a service, and is reported where a handler gets it.
/// </summary>
internal static class OwnClocks
{
    /// <summary>Whether a call asks a provider that was handed in for the time, in a project where each has its own.</summary>
    public static bool AreAsked(IMethodSymbol method, IOperation call, Implementations implementations) =>
        method.Name == "GetUtcNow" && method.ContainingType.Is("System.TimeProvider")
        && call.Receiver() is IParameterReferenceOperation or ILocalReferenceOperation or IMemberReferenceOperation { Member.IsStatic: false }
        && implementations.HeirsOf(method.ContainingType).Select(provider => Implementations.Running(method, provider)!.IsOfFramework()).DefaultIfEmpty(true).All(isInherited => !isInherited);
}
