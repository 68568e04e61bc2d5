using System.Globalization;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>
/// Collects every type that a machine's arguments, results and state are made of, each once, and turns them into codec models with names
/// that depend on the set of types alone. Types are added first, all of them; then <see cref="Complete"/> assigns the names.
/// </summary>
internal sealed class CodecBook(TypeClassifier types, Compilation compilation)
{
    /// <summary>A name in metadata has at most 1,023 bytes, of which a letter may take three, and that of an accessor has the member's too.</summary>
    private const int LongestName = 200;

    /// <summary>What the methods that all codecs share read and write: a type of such a name gets a number.</summary>
    private static readonly HashSet<string> SharedNames = new(StringComparer.Ordinal) { "Text", "Bytes", "Number", "Raw", "Flag", "Sorted", "BrokenText" };

    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly Dictionary<ITypeSymbol, Entry> _bySymbol = new(SymbolEqualityComparer.Default);
    private readonly ConstructorCalls _calls = new(compilation);
    private readonly HashSet<Entry> _deferred = [];
    private readonly HashSet<Entry> _searched = [];
    private readonly HashSet<Entry> _inArguments = [];

    /// <summary>Adds a type and all it is made of. The type must be free of problems.</summary>
    public void Add(ITypeSymbol type, bool needsDelegates = false, bool isArgument = false, bool isReplaceable = false, bool isRefilledLast = false)
    {
        Entry entry = AddEntry(type);
        entry.NeedsDelegates |= needsDelegates;
        entry.IsArgument |= isArgument;
        entry.IsReplaceable |= isReplaceable;
        entry.IsRefilledLast |= isRefilledLast;
    }

    /// <summary>The type is that of a member of a state in which something may be in two places.</summary>
    public void AddSearched(ITypeSymbol type) => Search(AddEntry(type));

    /// <summary>The codecs of what is deferred anywhere in the machine, in the order of their names. Valid after <see cref="Complete"/>.</summary>
    public IEnumerable<string> Deferred => _deferred.Select(entry => entry.Name).OrderBy(name => name, StringComparer.Ordinal);

    /// <summary>All types so far.</summary>
    public IEnumerable<TypeShape> Shapes => _entries.Values.Select(entry => entry.Shape);

    public string NameOf(ITypeSymbol type) => AddEntry(type).Name;

    public string ContractTypeOf(ITypeSymbol type) => AddEntry(type).ContractType;

    /// <summary>Assigns names: types whose readable names coincide are told apart by number, in the order of their full names.</summary>
    public EquatableArray<CodecModel> Complete()
    {
        var taken = new HashSet<string>(_entries.Values.Select(entry => entry.ReadableName), StringComparer.Ordinal);
        foreach (IGrouping<string, Entry> group in _entries.Values.OrderBy(entry => entry.Key, StringComparer.Ordinal).GroupBy(entry => entry.ReadableName))
        {
            int number = SharedNames.Contains(group.Key) ? 1 : 0;
            foreach (Entry entry in group)
            {
                do
                {
                    number++;
                    entry.Name = number == 1 ? entry.ReadableName : $"{entry.ReadableName}_{number}";
                }
                while (number > 1 && !taken.Add(entry.Name));
            }
        }

        AddToArguments(_entries.Values.Where(entry => entry.IsArgument));
        return new(_entries.Values.Select(ToModel).OrderBy(codec => codec.Name, StringComparer.Ordinal));
    }

    /// <summary>
    /// Other names are put together from it, and must not become those of another type: an underscore parts it from the member in that of an accessor, and some verbs go on in words that a type may begin with.
    /// </summary>
    private static string ReadableNameOf(ITypeSymbol type)
    {
        string name = TypeNames.ForMethod(type).Replace("_", "");
        return name.Length == 0 || name.StartsWith("EntriesOf", StringComparison.Ordinal) || name.StartsWith("ViewOr", StringComparison.Ordinal) ? "Type" + Shortened(name) : Shortened(name);

        static string Shortened(string name) => name.Length > LongestName ? name.Remove(LongestName) : name;
    }

    private Entry AddEntry(ITypeSymbol type)
    {
        if (_bySymbol.TryGetValue(type, out Entry? entry))
        {
            return entry;
        }

        string key = TypeNames.ForCodec(type);
        if (!_entries.TryGetValue(key, out entry))
        {
            TypeShape shape = types.Classify(type);
            entry = new Entry(key, shape) { SkipsConstructor = shape.Object is not null && SkippedConstructors.Always(shape.Object, types) };
            _entries.Add(key, entry);
            entry.Parts = [.. entry.Shape.Arguments.Select(AddEntry)];
            entry.Subclasses = [.. types.SubclassesOf(shape).Select(AddEntry)];
            foreach (int index in entry.SkipsConstructor ? [] : shape.Object?.FieldMembers ?? [])
            {
                ComparerSource comparer = MemberComparers.Of(shape.Object!, index, types);
                entry.Parts[index].IsFilledLater |= comparer != ComparerSource.Default;
                entry.Parts[index].IsReplaceable |= comparer == ComparerSource.Constructor;
            }

            if (TypeClassifier.DeferredValueOf(type) is { } value)
            {
                Entry deferred = AddEntry(value);
                deferred.NeedsDelegates = true;
                _deferred.Add(deferred);
            }
        }

        return _bySymbol[type] = entry;
    }

    private CodecModel ToModel(Entry entry)
    {
        TypeShape shape = entry.Shape;
        ObjectShape? members = shape.Object;
        bool canChange = CanChange(entry, new HashSet<Entry>());
        string? growing = members is null ? null : GrowingOf((INamedTypeSymbol)shape.Type);
        return new CodecModel(
            entry.Name,
            entry.Key,
            entry.ContractType,
            shape.Form,
            shape.Scalar,
            new(entry.Parts.Select((part, index) => PartOf(entry, index, part.Name))),
            new(members?.ConstructorMembers ?? []),
            new(members?.InitializerMembers ?? []),
            MinimumSizeOf(entry),
            shape.Type.IsReferenceType,
            shape.Type.IsSealed,
            IsReachable(entry, entry.Reached, new HashSet<Entry>()),
            !SymbolNames.IsVisibleIn(compilation, shape.Type),
            entry.NeedsDelegates,
            HoldsReferences(entry, new HashSet<Entry>()),
            entry.IsReplaceable,
            entry.IsFilledLater,
            new(shape.Form == TypeForm.Enum ? NamesOf(shape.Type) : []))
        {
            Sharing = SharingRules.Of(shape, types),
            IsStateCollection = StateCollectionRules.Is(shape.Type),
            IsResultOfStruct = EffectShapes.IsResultOfStruct(shape.Type),
            IsInferredUnion = shape.IsInferredUnion,
            Subclasses = new(entry.Subclasses.Select(TaggedPartOf)),
            Rank = (shape.Type as IArrayTypeSymbol)?.Rank ?? 0,
            Conversion = CollectionForms.ConversionTo(shape.Type.Name),
            Converter = shape.Converter is null ? "" : TypeNames.ForCodec(shape.Converter.Class),
            ConvertsDefault = ConvertsDefault(entry),
            CanChange = canChange,
            SkipsConstructor = entry.SkipsConstructor,
            SkipsConstructorOfDefault = members is not null && SkippedConstructors.ForDefault(members, types),
            Growing = growing,
            Transients = new(growing is null ? [] : HiddenFields.TransientsOf((INamedTypeSymbol)shape.Type, compilation)),
            Travels = growing is not null && IsReachable(entry, _entries.Values.Where(other => other.NeedsDelegates || other.IsArgument), []),
            IsRefilledLast = entry.IsRefilledLast,
            IsVisited = canChange && _searched.Contains(entry),
        };
    }

    /// <inheritdoc cref="CodecModel.Growing"/>
    public string? GrowingOf(INamedTypeSymbol? level) => level is null || !MayGrow(level) ? null
        : SymbolNames.IsVisibleIn(compilation, level) ? TypeNames.ForCodec(level)
        : SymbolNames.IsVisibleIn(compilation, level.OriginalDefinition) ? TypeNames.ForCodec(level.ConstructUnboundGenericType())
        : GrowingOf(level.BaseType);

    private bool MayGrow(ITypeSymbol? level) => level is { SpecialType: SpecialType.None, ContainingAssembly.Name: not "Dike" } && (!SymbolEqualityComparer.Default.Equals(level.ContainingAssembly, compilation.Assembly)
        || level.DeclaringSyntaxReferences.Any(part => part.GetSyntax() is TypeDeclarationSyntax declared && declared.Modifiers.Any(SyntaxKind.PartialKeyword)) || MayGrow(level.BaseType));

    private void AddToArguments(IEnumerable<Entry> entries)
    {
        foreach (Entry entry in entries.Where(_inArguments.Add))
        {
            AddToArguments(entry.Reached);
        }
    }

    private void Search(Entry entry)
    {
        if (_searched.Add(entry) && entry.Shape.Form != TypeForm.Converted)
        {
            entry.Reached.ToList().ForEach(Search);
        }
    }

    private bool CanChange(Entry entry, HashSet<Entry> visited) =>
        SharingRules.Of(entry.Shape, types) != Sharing.Free || entry.Reached.Any(part => visited.Add(part) && CanChange(part, visited));

    private CodecPart PartOf(Entry entry, int index, string codec) => entry.Shape switch
    {
        { Object: { } members } shape => new(codec, TypeNames.Identifier(members.Members[index].Name), index + 1, shape.Type.IsReferenceType ? AbsentMembers.ValueOf(members, index, types, _calls) : null)
        {
            Initial = AddedMembers.ValueOf(members, index, types, _calls),
            IsOptional = _inArguments.Contains(entry) && OptionalMembers.Has(members, index, types, _calls),
            IsPrivate = !members.Members[index].IsReadable,
            WrittenFrom = EffectShapes.WrittenFrom(shape.Type, members.Members[index].Name),
            Field = entry.SkipsConstructor ? ToModel(members.Members[index], ComparerSource.Default)
                : members.FieldMembers.Contains(index) ? ToModel(members.Members[index], MemberComparers.Of(members, index, types))
                : null,
            Correction = members.CorrectedMembers.Contains(index) ? ToModel(members.Members[index], ComparerSource.Default) : null,
        },
        { IsInferredUnion: true } => TaggedPartOf(entry.Parts[index]),
        { Form: TypeForm.Union } shape => new(codec, shape.Tags[index].ToString(CultureInfo.InvariantCulture), shape.Tags[index]),

        // An id that no member has, or to give a converter to a type with one member would pass for a renaming of that.
        { Form: TypeForm.Converted } => new(codec, ConverterShape.Member, 0),
        _ => new(codec, "", index + 1),
    };

    private static CodecPart TaggedPartOf(Entry subclass) =>
        new(subclass.Name, Subclasses.NameOf(subclass.Shape.Type), Subclasses.TagOf(subclass.Shape.Type));

    private static FieldModel ToModel(ObjectMember member, ComparerSource comparer) => ToModel(member.Symbol, member.Level, member.Field?.Name ?? member.ForeignField!, comparer);

    /// <summary>How the field of this name is reached, which is the member or stands behind it.</summary>
    public static FieldModel ToModel(ISymbol member, INamedTypeSymbol owner, string field, ComparerSource comparer)
    {
        ISymbol declared = member.OriginalDefinition;
        var levels = new Stack<INamedTypeSymbol>();
        for (INamedTypeSymbol? level = owner; level is not null; level = level.ContainingType)
        {
            levels.Push(level);
        }

        ITypeParameterSymbol[] parameters = [.. levels.SelectMany(level => level.OriginalDefinition.TypeParameters)];
        string method = "In";
        while (Array.Exists(parameters, parameter => parameter.Name == method))
        {
            method += "_";
        }

        return new FieldModel(
            method,
            field,
            TypeNames.ForCodec(declared is IPropertySymbol property ? property.Type : ((IFieldSymbol)declared).Type),
            TypeNames.ForCodec(declared.ContainingType),
            TypeNames.Declare(parameters),
            TypeNames.InBrackets([.. levels.SelectMany(level => level.TypeArguments)]),
            comparer);
    }

    private static IEnumerable<CodecPart> NamesOf(ITypeSymbol enumeration) => enumeration.GetMembers().OfType<IFieldSymbol>().Where(field => field.HasConstantValue)
        .Select(field => new CodecPart("", field.Name, Convert.ToDecimal(field.ConstantValue, CultureInfo.InvariantCulture)));

    /// <summary>What a type's own code writes is not known, so each may have such objects.</summary>
    private static bool HoldsReferences(Entry entry, HashSet<Entry> visited) =>
        entry.Shape.Form == TypeForm.Packable || entry.Reached.Any(part => visited.Add(part) && HoldsReferences(part, visited));

    private static bool ConvertsDefault(Entry entry) => entry.Shape.Type.IsValueType
        && (entry.Shape.Form == TypeForm.Converted || (entry.Shape.Form is TypeForm.Object or TypeForm.Tuple or TypeForm.KeyValuePair && entry.Parts.Exists(ConvertsDefault)));

    private static bool IsReachable(Entry target, IEnumerable<Entry> from, HashSet<Entry> visited) =>
        from.Any(entry => entry == target || (visited.Add(entry) && IsReachable(target, entry.Reached, visited)));

    /// <summary>References and collections count with their header alone, which also ends the recursion: a struct cannot contain itself otherwise, but for its surrogate.</summary>
    private static int MinimumSizeOf(Entry entry) => entry.Shape.Form switch
    {
        TypeForm.Scalar => ScalarTypes.MinimumSizeOf(entry.Shape.Scalar),
        TypeForm.Enum => MinimumSizeOf(entry.Parts[0]),
        TypeForm.Nullable or TypeForm.Packable or TypeForm.Union => 1,
        TypeForm.Object or TypeForm.Converted when entry.Shape.Type.IsReferenceType => 1,
        TypeForm.Converted when IsReachable(entry, entry.Parts, []) => 1,
        TypeForm.Object or TypeForm.Converted or TypeForm.Tuple or TypeForm.KeyValuePair => entry.Parts.Sum(MinimumSizeOf),
        _ => 4,
    };

    private sealed class Entry(string key, TypeShape shape)
    {
        public string Key { get; } = key;

        public string ContractType { get; } = key.Replace("global::", "");

        public TypeShape Shape { get; } = shape;

        public string ReadableName { get; } = ReadableNameOf(shape.Type);

        public string Name { get; set; } = "";

        public List<Entry> Parts { get; set; } = [];

        public List<Entry> Subclasses { get; set; } = [];

        public IEnumerable<Entry> Reached => Parts.Concat(Subclasses);

        public bool NeedsDelegates { get; set; }

        public bool IsArgument { get; set; }

        public bool IsReplaceable { get; set; }

        public bool IsFilledLater { get; set; }

        public bool IsRefilledLast { get; set; }

        public bool SkipsConstructor { get; init; }
    }
}
