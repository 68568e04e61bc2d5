using Dike.Generators.Shapes;

namespace Dike.Generators.Models;

/// <summary>The field through which a member of a user type is read and written. The runtime finds a field of a generic type only by that type's own parameters.</summary>
/// <param name="Method">The name of its accessor's method, which no type parameter has.</param>
/// <param name="Name">Its name in metadata.</param>
/// <param name="Type">Its type, as it is declared.</param>
/// <param name="Owner">The type that declares it, likewise.</param>
/// <param name="Generics">The type parameters of that and of the types around it.</param>
/// <param name="TypeArguments">What they are here, with angle brackets; empty if there are none.</param>
/// <param name="Comparer">Which comparer a set or dictionary in it gets.</param>
internal sealed record FieldModel(string Method, string Name, string Type, string Owner, GenericsModel Generics, string TypeArguments, ComparerSource Comparer);

/// <summary>One part of a codec's value: which codec writes it and, for members, its name.</summary>
/// <param name="Codec">The name of the codec.</param>
/// <param name="Member">The member's name, or the tag of a class of a union; empty for elements, keys and values.</param>
/// <param name="Id">A member's id, or the tag, or the value that a name of an enum stands for.</param>
/// <param name="Absent">The expression for a member that data lacks, or <see cref="Compatibility.ContractPart.Initial"/>; null if nothing can stand for it.</param>
/// <param name="IsAppended">Whether the contract file says that data may lack it.</param>
internal sealed record CodecPart(string Codec, string Member, decimal Id, string? Absent = null, bool IsAppended = false)
{
    /// <summary>Whether it is a member that only its own codec can read.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>Null unless it is a member whose field is assigned behind constructor and initializer.</summary>
    public FieldModel? Field { get; init; }

    /// <summary>Null unless it is a member of another assembly whose field is assigned if constructor or setters have stored something else.</summary>
    public FieldModel? Correction { get; init; }

    /// <summary>Null unless the member is written from another property, which has this name.</summary>
    public string? WrittenFrom { get; init; }

    /// <summary>Null unless it is a member.</summary>
    public InitialModel? Initial { get; init; }

    /// <summary>Whether it is a member of an argument, and has its <see cref="Initial"/> value when a caller omits it.</summary>
    public bool IsOptional { get; init; }
}

/// <summary>What becomes of one value that a command leaves in two places of a state, apart from what it holds.</summary>
internal enum Sharing
{
    /// <summary>Nothing: it cannot change.</summary>
    Free,

    /// <summary>Each place gets a copy.</summary>
    Copied,

    /// <summary>The command fails.</summary>
    Refused,
}

/// <summary>How one type is written and read. Everything the emitter needs, as values.</summary>
/// <param name="Name">The name that the generated methods carry, unique in the machine: <c>Int64</c> makes <c>WriteInt64</c> and <c>ReadInt64</c>.</param>
/// <param name="Type">The type as generated code spells it, without nullability and tuple names.</param>
/// <param name="ContractType">The type as the contract spells it.</param>
/// <param name="Form">The form on the wire.</param>
/// <param name="Scalar">The scalar's name; empty for other forms.</param>
/// <param name="Parts">Element, key and value, members in the order of their ids, or the classes of a union in the order of their tags.</param>
/// <param name="ConstructorParts">For each constructor parameter the index of its part.</param>
/// <param name="InitializerParts">The indices of the parts set behind the constructor.</param>
/// <param name="MinimumSize">The smallest number of bytes a value takes; 1 or more.</param>
/// <param name="IsReference">Whether a value can be null.</param>
/// <param name="IsSealed">Whether a value is surely of this class and no derived one.</param>
/// <param name="IsRecursive">Whether a value can contain another of the same codec, so that depth must be counted.</param>
/// <param name="IsPrivate">Whether the type can be named only inside the machine, so that its codec must stand there.</param>
/// <param name="NeedsDelegates">Whether arguments or results use it, through cached delegates.</param>
/// <param name="HoldsReferences">Whether a value can hold objects that MemoryPack numbers in the order in which they are written.</param>
/// <param name="IsReplaceable">Whether a member uses it that commands can assign, and with it a collection with another comparer.</param>
/// <param name="IsFilledLater">Whether a member uses it whose comparer is known only when its object is made, behind the reading.</param>
/// <param name="Names">The names of an enum.</param>
internal sealed record CodecModel(
    string Name,
    string Type,
    string ContractType,
    TypeForm Form,
    string Scalar,
    EquatableArray<CodecPart> Parts,
    EquatableArray<int> ConstructorParts,
    EquatableArray<int> InitializerParts,
    int MinimumSize,
    bool IsReference,
    bool IsSealed,
    bool IsRecursive,
    bool IsPrivate,
    bool NeedsDelegates,
    bool HoldsReferences,
    bool IsReplaceable,
    bool IsFilledLater,
    EquatableArray<CodecPart> Names)
{
    public Sharing Sharing { get; init; }

    /// <summary>Whether it is a <c>StateDictionary</c> or one of its siblings.</summary>
    public bool IsStateCollection { get; init; }

    /// <inheritdoc cref="TypeShape.IsInferredUnion"/>
    public bool IsInferredUnion { get; init; }

    /// <inheritdoc cref="EffectShapes.IsResultOfStruct"/>
    public bool IsResultOfStruct { get; init; }

    /// <summary>What is written in the place of a concrete class, with tags as ids.</summary>
    public EquatableArray<CodecPart> Subclasses { get; init; }

    /// <summary>The number of dimensions of an array.</summary>
    public int Rank { get; init; }

    /// <summary>See <see cref="CollectionForms.ConversionTo"/>.</summary>
    public string Conversion { get; init; } = "";

    /// <summary>The class that converts a type which is <see cref="TypeForm.Converted"/>; empty for others.</summary>
    public string Converter { get; init; } = "";

    /// <summary>Whether its <c>default</c> is given to a converter. That may refuse it, and old commands, which leave a new member as it is, would all fail when they run again.</summary>
    public bool ConvertsDefault { get; init; }

    /// <summary>Whether a value can change, or holds what can.</summary>
    public bool CanChange { get; init; }

    /// <summary>Whether a reader makes objects without their constructor: every part is assigned through its field.</summary>
    public bool SkipsConstructor { get; init; }

    /// <summary>Whether it is a struct whose default a reader makes without the constructor, and only that.</summary>
    public bool SkipsConstructorOfDefault { get; init; }

    /// <summary>
    /// If the type may have fields when it runs that were not seen, because a level of it is partial or of another assembly: as much of it as <c>typeof</c> can name outside the machine. Otherwise null.
    /// </summary>
    public string? Growing { get; init; }

    /// <summary>The names of the transient properties of such a type.</summary>
    public EquatableArray<string> Transients { get; init; }

    /// <summary>Whether it is such a type, and arguments or results can hold it.</summary>
    public bool Travels { get; init; }

    /// <summary>Whether a member of the state uses it that is refilled behind all others.</summary>
    public bool IsRefilledLast { get; init; }

    /// <summary>Whether values are searched for what is in two places: they are in a state where that may be, and can change or hold what can.</summary>
    public bool IsVisited { get; init; }
}
