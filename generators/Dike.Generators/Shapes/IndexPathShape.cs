using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>Follows the path of one indexed member through a machine's types. Each method returns why the path cannot be indexed, or null.</summary>
internal sealed class IndexPathShape(MachineShape machine, string path)
{
    private const string Count = "Count";

    private readonly TypeClassifier _types = machine.Types;
    private readonly List<string> _names = [];

    // Null at the machine itself.
    private TypeShape? _shape = machine.Snapshots.IsEmpty ? null : machine.Types.Classify(machine.Snapshots[0].Type);
    private bool _mayBeNull;

    // The keys or values of a dictionary, once the path has named them.
    private ITypeSymbol? _part;

    /// <summary>Valid once <see cref="Follow"/> has found no problem.</summary>
    public IndexedMember Member => new(Walked, _shape!.Type.WithNullableAnnotation(NullableAnnotation.NotAnnotated), _mayBeNull);

    private string Walked => string.Join(".", _names);

    private bool IsAtCollection => _shape?.Form is >= TypeForm.RawArray and < TypeForm.KeyValuePair and not TypeForm.Grid;

    public string? Follow()
    {
        foreach (string step in path.Split('.'))
        {
            bool listsItems = step.EndsWith(IndexedMember.Items, StringComparison.Ordinal);
            string name = listsItems ? step.Substring(0, step.Length - IndexedMember.Items.Length) : step;
            if (((IsAtCollection ? EnterCollection(name) : EnterMember(name)) ?? (listsItems ? EnterItems() : null)) is { } problem)
            {
                return problem;
            }
        }

        return (IsAtCollection ? EnterItems() : null) ?? CheckValue();
    }

    private static string NameOf(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);

    private static bool IsBytes(TypeShape shape) =>
        shape.Form is TypeForm.RawArray or TypeForm.Memory && shape.Arguments[0].SpecialType == SpecialType.System_Byte;

    private string? EnterMember(string name)
    {
        if (_shape is not null && (_shape.Object is null || !_types.SubclassesOf(_shape).IsEmpty))
        {
            return $"'{path}' leads through {NameOf(_shape.Type)}, which is not a plain class, record or struct without subclasses; "
                + "copy the value into a field of the machine, and index that";
        }

        (string Name, ITypeSymbol Type, INamedTypeSymbol Level)[] stored = _shape is null
            ? [.. machine.State.Select(member => (member.Name, member.Field.Type, member.Field.Level))]
            : [.. _shape.Object!.Members.Select(member => (member.Name, member.Type, member.Level))];
        if (Array.Find(stored, member => member.Name == name) is not { Type: { } type, Level: var level })
        {
            return $"{NameOf(_shape?.Type ?? machine.Type)} stores no member '{name}'; use one of "
                + $"{string.Join(", ", stored.Select(member => member.Name))}, and write a nested member with its path, as \"_profile.Email\"";
        }

        if (StoredReads.FindProblem(_shape?.Type as INamedTypeSymbol ?? machine.Type, level, name, _types.Compilation) is { } problem)
        {
            return problem;
        }

        _names.Add(name);
        MoveTo(type);
        return null;
    }

    private string? EnterCollection(string name)
    {
        if (_part is null && name is Count or "Length")
        {
            _names.Add(Count);
            MoveTo(_types.Compilation.GetSpecialType(SpecialType.System_Int32));
            return null;
        }

        bool isDictionary = _part is null && CollectionForms.IsDictionary(_shape!.Form);
        if (isDictionary && name is "Keys" or "Values")
        {
            _names.Add(name);
            _part = _shape!.Arguments[name == "Keys" ? 0 : 1];
            return null;
        }

        return $"'{Walked}' is a collection; write a member of its items as \"{Walked}{(isDictionary ? ".Values" : "")}[].{name}\"";
    }

    private string? EnterItems()
    {
        string? problem = _shape switch
        {
            _ when !IsAtCollection => $"'{Walked}' is no collection; remove the brackets",
            _ when Walked.Contains(IndexedMember.Items) => $"'{path}' is a collection within a collection; store its items in one collection too",
            _ when _shape!.Form == TypeForm.PriorityQueue || IsBytes(_shape) =>
                $"the items of '{Walked}' cannot be indexed; store a string, or a list or set of values, beside it, and index that",
            _ when _part is null && CollectionForms.IsDictionary(_shape.Form) =>
                $"'{Walked}' is a dictionary; index \"{Walked}.Keys\", \"{Walked}.Values\" or \"{Walked}.Count\"",
            _ => null,
        };
        if (problem is null)
        {
            _names[_names.Count - 1] += IndexedMember.Items;
            _mayBeNull = true;
            MoveTo(_part ?? _shape!.Arguments[0]);
        }

        return problem;
    }

    private string? CheckValue() => _shape switch
    {
        { Form: TypeForm.Enum } when !_types.IsVisibleToCallers(_shape.Type) =>
            $"callers cannot access {NameOf(_shape.Type)}; make it internal or public",
        { Form: TypeForm.Enum } or { Form: TypeForm.Scalar, Scalar: not ("BigInteger" or "Uri" or "Version" or "JsonElement") } => null,
        { Object.Members: { Length: > 0 } parts } => $"'{Walked}' is an object; name one of its members, as \"{Walked}.{parts[0].Name}\"",
        _ => $"'{Walked}' has the type {NameOf(_shape!.Type)}; store a string, number, bool, enum, Guid, date or time beside it, and index that",
    };

    private void MoveTo(ITypeSymbol type)
    {
        TypeShape shape = _types.Classify(type);
        _mayBeNull |= shape.Form == TypeForm.Nullable || type is { IsReferenceType: true, NullableAnnotation: not NullableAnnotation.NotAnnotated };
        _shape = shape.Form == TypeForm.Nullable ? _types.Classify(shape.Arguments[0]) : shape;
        _part = null;
    }
}
