using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>
/// A machine that exports itself must not forget a field: where neither Export nor Import nor OnRestored has to do with it, a restored replica has its initial value, and
/// comparing what was exported with what was imported cannot show that.
/// </summary>
internal static class DIKE0015_StateLeftOut
{
    public const string Id = "DIKE0015";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "State left out of a snapshot",
        "'{0}' of '{1}' is in no snapshot: neither Export nor Import uses it, so a restored replica has its initial value; export it, or mark it with [Transient]",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "With ISnapshotState the state is what Export gives. A field that is changed by commands and forgotten there is lost when a replica is restored, or when a command is undone.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>The forgotten members of a machine that exports itself.</summary>
    public static IEnumerable<Diagnostic> Check(INamedTypeSymbol machine, MemberUses uses, Compilation compilation)
    {
        // If the whole object is handed to somebody, they may look at everything.
        if (!SnapshotShape.MethodsOf(machine).Any() || uses.InRestore() is not { } used || used.Contains(machine))
        {
            yield break;
        }

        foreach (IFieldSymbol field in MachineLevels.Of(machine).SelectMany(level => level.GetMembers()).OfType<IFieldSymbol>().Where(field => !field.IsStatic && !field.IsConst))
        {
            ISymbol member = (field.AssociatedSymbol ?? field).OriginalDefinition;
            if (!field.IsTransient() && !used.Contains(member) && !used.Contains(field.OriginalDefinition) && (CanBeState(field) || IsSeenToCarry(member, uses)))
            {
                yield return Diagnostic.Create(Descriptor, MachineLocation.Of(machine, member), member.Name, machine.Name);
            }
        }

        var names = new Lazy<HashSet<string>>(uses.NamesInRestore);
        foreach (LevelField field in MachineLevels.ForeignOf(machine).SelectMany(level => WholeTypes.FieldsOf(level, compilation)).Where(field => !field.IsTransient && CanBeState(field.Symbol)))
        {
            if (!names.Value.Contains(field.Name) && !names.Value.Contains(MemberUses.Whole) && !field.IsCaptured)
            {
                yield return Diagnostic.Create(Descriptor, MachineLocation.Of(machine, field.Declared), field.Name, machine.Name);
            }
        }
    }

    /// <summary>Delegates are no data, and what the constructor has set for good is there again after a restore.</summary>
    private static bool CanBeState(IFieldSymbol field) =>
        field.Type.TypeKind != TypeKind.Delegate && (!field.IsReadOnly || IsCollectionThatChanges(field.Type) || IsClassOfThisProject(field));

    /// <summary>
    /// For all else, which may as well be a buffer or a cache: one handler changes it and another only looks at it, or commands add to it and do nothing that could begin it anew.
    /// </summary>
    private static bool IsSeenToCarry(ISymbol member, MemberUses uses)
    {
        IOperation[][] commands = [.. uses.InEachCommand().Select(one => one?[member].ToArray() ?? [])];
        IOperation[] all = [.. commands.SelectMany(one => one).Select(End)];
        return Array.Exists(all, IsChanged)
            && (commands.Append([.. uses.InQueries()?[member] ?? []]).Any(one => one.Length > 0 && one.Select(End).All(IsOnlyRead)) || (Array.Exists(all, IsAddedTo) && all.All(use => IsAddedTo(use) || IsOnlyRead(use))));
    }

    /// <summary>The member or item of it that a use is about.</summary>
    private static IOperation End(IOperation use) =>
        use.Parent is { Kind: OperationKind.FieldReference or OperationKind.PropertyReference or OperationKind.ArrayElementReference } part && part.ChildOperations.First() == use ? End(part) : use;

    private static bool IsChanged(IOperation use) => use.Assignment() is not null || (use.User() is IInvocationOperation call && Mutators.ChangedBy(call).Any(changed => changed.Unconverted() == use));

    /// <summary>Whoever gets it as an argument or a span may write to it.</summary>
    private static bool IsOnlyRead(IOperation use) => use.Assignment() is null && (Mutability.IsPlain(use.Type) || use.User() is IForEachLoopOperation
        || use.User() is IInvocationOperation { TargetMethod: { MethodKind: MethodKind.DelegateInvoke } or { Name: "ToString" or "Contains" } or { ContainingType.Name: "Enumerable" } });

    private static bool IsAddedTo(IOperation use) =>
        use.Assignment()?.Kind is OperationKind.Increment or OperationKind.Decrement or OperationKind.CompoundAssignment || (use.Parent is IInvocationOperation call && Mutators.Stores(call.TargetMethod));

    /// <summary>Comparers stand beside the collections, and are abstract. Arrays that are set for good are mostly tables.</summary>
    private static bool IsCollectionThatChanges(ITypeSymbol type) =>
        type is { TypeKind: TypeKind.Class, IsAbstract: false } && type.ContainingNamespace.ToDisplayString() == "System.Collections.Generic";

    private static bool IsClassOfThisProject(IFieldSymbol field) =>
        field.Type is { TypeKind: TypeKind.Class, IsRecord: false } && SymbolEqualityComparer.Default.Equals(field.Type.ContainingAssembly, field.ContainingAssembly);
}
