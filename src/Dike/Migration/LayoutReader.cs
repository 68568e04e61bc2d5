using Dike.Compatibility;
using static System.FormattableString;

namespace Dike.Migration;

/// <summary>Builds the layouts of one schema.</summary>
/// <param name="schema">The schema.</param>
/// <param name="other">The other side of the conversion. Either may have the code that reads a <c>[MemoryPackable]</c> type.</param>
internal sealed class LayoutReader(MachineSchema schema, MachineSchema other)
{
    private readonly Dictionary<(string Type, string? Names), Layout> _types = [];
    private int _depth;
    private bool _isResult;

    /// <summary>Reads a contract without its notes, which is enough to check bytes.</summary>
    public static LayoutReader For(ContractSheet sheet)
    {
        var bare = new MachineSchema(sheet);
        return new LayoutReader(bare, bare);
    }

    /// <summary>The state after its format byte. A custom snapshot is its only member.</summary>
    public Layout State() => new(LayoutForm.State, "the state", "")
    {
        Members = schema.Sheet.Find(LineKind.Snapshot, "") is { } snapshot
            ? [Snapshot(snapshot.Fields[0])]
            : [.. schema.Sheet.MembersOf("").Select(part => Member(part, part.Name, part.Name))],
        Methods = ObjectMethodsOf(SchemaNote.State),
    };

    public Layout Arguments(ContractLine method) => new(LayoutForm.Arguments, $"the arguments of {method.Name}", "")
    {
        Label = method.Name,
        Members =
        [
            .. method.Parameters.Select(part => Member(part, $"{method.Name}({part.Name})", $"{method.Name}.{part.Name}") with
            {
                HasDefault = schema.Notes(SchemaNote.Defaults, method.Name).Any(names => names.Split(',').Contains(part.Name)),
            }),
        ],
    };

    public Layout Result(ContractLine method)
    {
        _isResult = true;
        return Of(method.Result, method.Name + "()", method.Name);
    }

    /// <summary>The result as a list of one parameter without a name, which has the same bytes. So it converts as a parameter does.</summary>
    public Layout ResultAsMember(ContractLine method)
    {
        _isResult = true;
        return new(LayoutForm.Arguments, $"the result of {method.Name}", "")
        {
            Label = method.Name,
            Members = [Member(new ContractPart("", 1, method.Result, null), method.Name + "()", method.Name) with { TakesNull = false }],
        };
    }

    private static LayoutForm FormOf(string word, int arguments) => (word, arguments) switch
    {
        ("class", 0) => LayoutForm.Class,
        ("struct" or "void", 0) => LayoutForm.Struct,
        ("union", 0) => LayoutForm.Union,
        ("enum", 0) => LayoutForm.Enum,
        ("tuple", > 0) => LayoutForm.Tuple,
        ("nullable", 1) => LayoutForm.Nullable,
        ("list" or "stack" or "memory" or "set", 1) or ("map" or "ordered" or "heap", 2) => LayoutForm.Collection,
        _ => WireType.SizeOf(word) is null ? LayoutForm.Opaque : LayoutForm.Scalar,
    };

    /// <summary>The members of a custom snapshot stand for fields, so they start as a new machine exports them.</summary>
    private LayoutMember Snapshot(string type)
    {
        LayoutMember root = Member(new ContractPart(SchemaNote.Snapshot, 1, type, null), SchemaNote.Snapshot, SchemaNote.Snapshot);
        Layout shared = root.Layout;
        return !shared.HasMembers ? root : root with
        {
            Layout = new Layout(shared.Form, shared.Type, shared.Kind)
            {
                Label = shared.Label,
                GenericNames = shared.GenericNames,
                Cases = shared.Cases,
                Methods = shared.Methods,
                Members = [.. shared.Members.Select(member => member with { FindInitial = () => Exported(member) ?? member.FindInitial() })],
            },
        };

        InitialValue? Exported(LayoutMember member) =>
            schema.InitialOf(SchemaNote.MemberOf(SchemaNote.Snapshot, member.Name), member.Layout, isZeroByDefault: false);
    }

    private LayoutMember Member(ContractPart part, string place, string label)
    {
        Layout layout = Of(part.BareType, place, label);
        bool isZeroByDefault = part.Value == ContractPart.Default || (place[0] == '{' && part.Id != 0 && schema.IsRecorded is not null);
        return new LayoutMember(part.Name, part.Id, place, layout)
        {
            IsAppended = part.Absent is not null,
            IsUnrecorded = schema.Notes(SchemaNote.Unrecorded, place).Any(),
            TakesNull = part.TakesNull,
            OldNames = [.. schema.Notes(SchemaNote.Renamed, place)],
            FindInitial = () => schema.InitialOf(place, layout, isZeroByDefault) ?? (_isResult ? schema.UncheckedInitialOf(place) : null),
            Claims = [.. schema.Notes(SchemaNote.Claim, place)],
            Migrations = [.. schema.Notes(SchemaNote.Migrate, place).Select(note => Method(place, note, label))],
            Reversals = [.. schema.Notes(SchemaNote.Reverse, place).Select(note => Method(place, note, label))],
        };
    }

    private MigrationMethod Method(string place, string note, string label)
    {
        string[] words = note.Split(SchemaNote.Arrow)[0].Split(' ', 2);
        string parameter = SchemaNote.ParameterOf(place, note);
        return new MigrationMethod(words[0].TrimStart('~'), Of(words[^1], parameter, label), schema.FindStep(parameter))
        {
            Body = schema.Notes(SchemaNote.Body, parameter).FirstOrDefault(""),
            From = [.. schema.Notes(SchemaNote.From, parameter)],
        };
    }

    private ObjectMethod[] ObjectMethodsOf(string place) =>
    [
        .. from note in schema.Notes(SchemaNote.Reshape, place)
           let result = Of(note.Split(SchemaNote.Arrow)[^1], SchemaNote.ParameterOf(place, note) + "()", "")
           select new ObjectMethod(Method(place, note, ""), result, note.StartsWith('~')),
    ];

    private Layout Of(string text, string place, string label)
    {
        var type = WireType.Parse(text);
        Layout layout = ++_depth > WireType.MaxDepth ? new Layout(LayoutForm.Opaque, text, "")
            : type.IsOfUser ? OfUser(text, schema.Notes(SchemaNote.Generic, place).FirstOrDefault())
            : OfFramework(type, text, place, label);
        _depth--;
        return layout;
    }

    private Layout OfFramework(WireType type, string text, string place, string label)
    {
        var layout = new Layout(FormOf(type.Name, type.Arguments.Count), text, type.Name) { Label = label, Place = place };
        Layout[] parts = [.. type.Arguments.Select((part, index) => Of(part, Invariant($"{place}/{index}"), label))];
        if (layout.Form != LayoutForm.Tuple)
        {
            layout.Parts = parts;
            return layout;
        }

        string[] names = schema.Notes(SchemaNote.Tuple, place).FirstOrDefault()?.Split(',') ?? [];
        layout.Members =
        [
            .. parts.Select((part, index) => new LayoutMember(names.ElementAtOrDefault(index) ?? Invariant($"Item{index + 1}"), index + 1, "", part)
            {
                FindInitial = () => InitialValue.Of(part.Empty() ?? (part.HasMembers || part.Null is [Layout.NullHeader, ..] ? null : part.Zero())),
            }),
        ];
        return layout;
    }

    private Layout OfUser(string type, string? genericNames)
    {
        if (_types.TryGetValue((type, genericNames), out Layout? layout))
        {
            return layout;
        }

        string[] words = (schema.Sheet.Find(LineKind.Type, type)?.Fields[0] ?? "").Split(' ');
        string label = SchemaNote.ShortNameOf(type);
        _types[(type, genericNames)] = layout = new Layout(FormOf(words[0], 0), type, words[^1])
        {
            Label = label,
            IsFlags = schema.Notes(SchemaNote.Flags, type).Any(),
            GenericNames = genericNames?.Split(',') ?? [],
            Reader = schema.FindStep(type) ?? other.FindStep(type),
        };
        bool isUnion = layout.Form == LayoutForm.Union;
        layout.Members = isUnion ? [] : [.. schema.Sheet.MembersOf(type).Select(part => Member(part, $"{type}.{part.Name}", $"{label}.{part.Name}"))];
        layout.Cases = [.. schema.Sheet.MembersOf(isUnion ? type : WireType.SubclassesOf(type)).Select(Case)];
        layout.Methods = ObjectMethodsOf(type);
        return layout;
    }

    /// <summary>The contract names the class of a <c>[MemoryPackUnion]</c> by its tag, which a build may renumber.</summary>
    private LayoutMember Case(ContractPart part) =>
        new(char.IsAsciiDigit(part.Name[0]) ? part.Type : part.Name, part.Id, part.Type, Of(part.Type, part.Type, ""))
        {
            OldNames = [.. schema.Notes(SchemaNote.Renamed, part.Type)],
        };
}
