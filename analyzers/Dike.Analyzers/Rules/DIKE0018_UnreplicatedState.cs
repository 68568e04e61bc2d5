using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>State that can be serialized and still differs: a transient member that adds up history, and an object that the garbage collector calls.</summary>
internal static class DIKE0018_UnreplicatedState
{
    public const string Id = "DIKE0018";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State that is not replicated",
        "'{0}' of state machine '{1}' {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A transient member starts anew whenever a replica is restored, and a finalizer runs when one process collects garbage. Commands may depend on neither.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(INamedTypeSymbol machine, MemberUses uses, Compilation compilation)
    {
        ISymbol[] members = [.. StateTypes.Behind([machine], compilation).SelectMany(type => type.GetMembers())];
        foreach (ISymbol finalizer in members.Where(member => member is IMethodSymbol { MethodKind: MethodKind.Destructor }))
        {
            yield return Diagnostic.Create(
                Descriptor, MachineLocation.Of(machine, finalizer), finalizer.ContainingType.Name, machine.Name, "has a finalizer, which runs at another time on every replica; remove it");
        }

        ISymbol[] transient = [.. members.Where(member => member is IFieldSymbol or IPropertySymbol && member.IsTransient())];
        if (transient.Length > 0 && uses.InRestore() is { } restore && !restore.Contains(machine) && uses.InCommands() is { } commands)
        {
            const string Advice = "; rebuild it in OnRestored, or remove [Transient]";
            foreach (ISymbol member in transient.Where(member => !restore.Contains(member)))
            {
                if (AddsUpHistory([.. commands[member]]))
                {
                    yield return Diagnostic.Create(Descriptor, MachineLocation.Of(machine, member), member.Name, machine.Name, "is transient, yet commands add to it and read it" + Advice);
                }
                else if (commands[member].Any(IsFilledByKey) && uses.InEachCommand().Any(one => one![member].Any(IsLookedUp) && !one[member].Any(MayKeepUp)))
                {
                    yield return Diagnostic.Create(
                        Descriptor, MachineLocation.Of(machine, member), DiagnosticSeverity.Warning, null, null, member.Name, machine.Name, "is transient, yet a command looks up what only others put into it" + Advice);
                }
            }
        }
    }

    /// <summary>A cache is filled by whoever misses something in it; an index is not.</summary>
    private static bool IsFilledByKey(IOperation use) =>
        (use.Parent is IPropertyReferenceOperation { Property.IsIndexer: true } item && item.Instance == use && item.Assignment() is not null)
        || (use.Parent is IInvocationOperation { Arguments.Length: 2 } call && Mutators.Stores(call.TargetMethod))
        || use.User().Symbol()?.Name == "GetValueRefOrAddDefault";

    /// <summary>Who takes out of a cache, or hands it on, does not rely on what is in it.</summary>
    private static bool MayKeepUp(IOperation use) => IsFilledByKey(use) || use.Assignment() is not null
        || (use.User() is IInvocationOperation call && (!call.TargetMethod.IsOfFramework() || Mutators.TakesOut(call.TargetMethod)));

    private static bool IsLookedUp(IOperation use) =>
        use.Parent is IPropertyReferenceOperation { Property.IsIndexer: true } || use.User().Symbol()?.Name is "TryGetValue" or "ContainsKey" or "GetValueOrDefault";

    /// <summary>What is ever assigned or emptied may be a cache or a buffer, and so may what has entries under keys.</summary>
    private static bool AddsUpHistory(IOperation[] uses) =>
        uses.Any(IsAddedTo)
        && uses.Any(use => !IsAddedTo(use) || use.Parent!.Parent is not IExpressionStatementOperation)
        && !uses.Any(use => use.IsOverwritten() || use.Assignment()?.Kind is OperationKind.Decrement or OperationKind.CoalesceAssignment || (use.Parent is IInvocationOperation call && Mutators.TakesOut(call.TargetMethod))
            || use.Parent is IPropertyReferenceOperation { Property.Name: "Length", Parent: ISimpleAssignmentOperation });

    private static bool IsAddedTo(IOperation use) =>
        use.Assignment()?.Kind is OperationKind.Increment or OperationKind.CompoundAssignment || (use.Parent is IInvocationOperation { Arguments.Length: 1 } call && Mutators.Stores(call.TargetMethod));
}
