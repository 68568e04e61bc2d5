using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>
/// Finds the cheapest way to undo a command that the types of a state allow. Handlers are not looked at: whatever they do, the way that is chosen takes it back.
/// Commands may run again on an import only if that is in every respect what was exported: so nothing may be left out of it, and nothing that can change may be reached in two ways.
/// </summary>
internal sealed class UndoKinds(TypeClassifier types, Compilation compilation)
{
    private readonly Dictionary<ITypeSymbol, UndoKind> _known = new(SymbolEqualityComparer.Default);

    public static UndoKind Of(MachineShape machine, Compilation compilation)
    {
        if (machine.HasOtherFields || RunsOwnCode(machine))
        {
            return UndoKind.Export;
        }

        var kinds = new UndoKinds(machine.Types, compilation);
        StateMember[] changing = [.. machine.State.Where(member => kinds.Of(member) != UndoKind.Fields)];
        return changing.Length > 1 && kinds.ByWhatTheyHold(changing).Any(alike => alike.Count() > 1 && MayShare(machine.Type, alike))
            ? UndoKind.Export
            : changing.Select(kinds.Of).Append(UndoKind.Fields).Min();
    }

    /// <summary>Whether writing a value of this type runs no code of the user's, such as a getter, a converter or an enumerator.</summary>
    public bool IsPlain(ITypeSymbol type) => Of(type) != UndoKind.Export;

    /// <summary>Whether a look at the member itself tells that it can be written, so that the dispatch table can spare commands an export: the kind of a time, the comparer of a collection. A sorted set may be a view.</summary>
    public static bool IsCheckedInPlace(StateMember member, TypeClassifier types) => types.Classify(member.Field.Type) is var shape
        && ((shape.Form == TypeForm.Nullable ? types.Classify(shape.Arguments[0]) : shape) is { Form: TypeForm.Scalar, Scalar: "DateTime" }
            || (!member.IsReadOnly && CollectionForms.HasComparer(shape.Form) && shape.Form != TypeForm.SortedSet));

    /// <summary>Whether the machine's export or import runs code of its own, apart from constructor and <c>OnRestored</c>.</summary>
    public static bool RunsOwnCode(MachineShape machine) => !machine.Snapshots.IsEmpty || machine.State.Any(member => member.Field.HasAccessorBody);

    /// <summary>Whether an object of exactly this type is its members and no more. Of a class of another assembly not all fields can be seen, and a transient one may hold anything.</summary>
    public static bool IsAllSeen(INamedTypeSymbol type, ObjectShape shape) =>
        MachineLevels.FieldsOf(type).Count() == shape.Members.Length && shape.Members.All(member => member.Field is null ? type.IsValueType : !ObjectMember.HasAccessorBody(member.Symbol)) && !HiddenFields.EventsOf(type).Any();

    /// <summary>An initializer cannot name another field; a constructor or a handler can. A compiled class does not show which of them it has.</summary>
    private static bool MayShare(INamedTypeSymbol machine, IEnumerable<StateMember> members) =>
        members.Any(member => !member.IsReadOnly || member.IsForeign) || HasConstructor(machine);

    public static bool HasConstructor(INamedTypeSymbol machine) => MachineLevels.Of(machine).Any(level => level.InstanceConstructors.Any(constructor => !constructor.IsImplicitlyDeclared));

    /// <summary>What one level allows: <see cref="UndoKind.Export"/> if some of its values cannot be written or come back as others, <see cref="UndoKind.Fields"/> if none can change once a field holds it.</summary>
    private UndoKind OfLevel(TypeShape shape) => shape.Form switch
    {
        TypeForm.Scalar => shape.Scalar is "DateTime" or "JsonElement" ? UndoKind.Export : UndoKind.Fields,
        TypeForm.Enum or TypeForm.Nullable or TypeForm.Tuple or TypeForm.KeyValuePair => UndoKind.Fields,
        TypeForm.FrozenSet or TypeForm.FrozenDictionary => UndoKind.Fields,
        _ when CollectionForms.IsImmutableSequence(shape.Form) || CollectionForms.IsImmutableKeyed(shape.Form) => UndoKind.Fields,
        TypeForm.Object => OfObject((INamedTypeSymbol)shape.Type, shape.Object!),
        TypeForm.Packable or TypeForm.Union or TypeForm.Converted or TypeForm.ReadOnlyList => UndoKind.Export,
        TypeForm.ListInterface or TypeForm.SetInterface or TypeForm.DictionaryInterface => UndoKind.Export,
        _ => UndoKind.Replay,
    };

    /// <summary>A struct is copied with the field that holds it.</summary>
    private UndoKind OfObject(INamedTypeSymbol type, ObjectShape shape) => !HasNoHeirs(type) || !IsAllSeen(type, shape) ? UndoKind.Export
        : type.IsValueType || MachineLevels.FieldsOf(type).All(field => field.IsReadOnly) ? UndoKind.Fields
        : UndoKind.Replay;

    /// <summary>
    /// Other assemblies may derive from a class of the machine's own, but they cannot be referenced from here, and arguments are read as their declared class. A handler would need reflection
    /// or a static that can change to come by such an object, and the analyzers refuse both.
    /// </summary>
    public bool HasNoHeirs(INamedTypeSymbol type) => type.IsSealed
        || (SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, compilation.Assembly) && !InvitesGenerators(type) && !compilation.SyntaxTrees.Any(file => BaseNames.Of(file).Contains(type.Name)));

    /// <summary>What other generators write cannot be seen from here, and some write heirs: of a class that is marked for them, or partial.</summary>
    private static bool InvitesGenerators(INamedTypeSymbol type) => type.DeclaringSyntaxReferences.Any(
        reference => reference.GetSyntax() is TypeDeclarationSyntax declared && (declared.AttributeLists.Count > 0 || declared.Modifiers.Any(SyntaxKind.PartialKeyword)));

    /// <summary>Fields of different classes never hold one object, for none of these classes derives from another. But arrays can be cast and lie under a memory.</summary>
    private IEnumerable<IGrouping<string, StateMember>> ByWhatTheyHold(StateMember[] members) =>
        members.GroupBy(member => types.Classify(member.Field.Type).Form is TypeForm.Array or TypeForm.Grid or TypeForm.RawArray or TypeForm.Memory
            ? "" : TypeNames.ForCodec(member.Field.Type));

    /// <summary>A collection that only the constructor assigns has the right comparer.</summary>
    private UndoKind Of(StateMember member) => (types.Classify(member.Field.Type), IsCheckedInPlace(member, types)) switch
    {
        ({ Form: TypeForm.Scalar or TypeForm.Nullable }, true) => UndoKind.Fields,
        (var shape, var isChecked) => isChecked || member.IsReadOnly ? WithParts(shape) : Of(member.Field.Type),
    };

    private UndoKind Of(ITypeSymbol type)
    {
        if (_known.TryGetValue(type, out UndoKind kind))
        {
            return kind;
        }

        // Until it is known: a type that contains itself may be nested too deep to be written.
        _known.Add(type, UndoKind.Export);
        TypeShape shape = types.Classify(type);
        return _known[type] = CollectionForms.HasComparer(shape.Form) ? UndoKind.Export : WithParts(shape);
    }

    private UndoKind WithParts(TypeShape shape) => shape.Arguments.All(part => Of(part) == UndoKind.Fields) ? OfLevel(shape) : UndoKind.Export;
}
