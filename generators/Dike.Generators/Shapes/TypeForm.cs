namespace Dike.Generators.Shapes;

/// <summary>How a type is written. The value on the wire depends on the form alone; see docs/reference/types.md for the bytes of each.</summary>
internal enum TypeForm
{
    /// <summary>Not serializable; the shape's problem says why.</summary>
    Unsupported,

    /// <summary>A primitive or a value type of the base library with a codec of its own.</summary>
    Scalar,
    Enum,
    Nullable,

    /// <summary>An array of integers or characters, copied as it lies in memory.</summary>
    RawArray,
    Array,

    /// <summary>A piece of an array of scalars or enums; never null.</summary>
    Memory,
    List,
    Queue,
    Stack,
    LinkedList,

    /// <summary>An array of several dimensions.</summary>
    Grid,
    ImmutableArray,
    ImmutableList,
    ImmutableQueue,
    ImmutableStack,

    /// <summary>A read-only or lazy interface; read back as an array.</summary>
    ReadOnlyList,

    /// <summary>A mutable list interface; read back as a list.</summary>
    ListInterface,
    HashSet,
    SortedSet,
    SetInterface,
    ImmutableHashSet,
    ImmutableSortedSet,
    FrozenSet,
    Dictionary,
    SortedDictionary,
    SortedList,

    /// <summary>The one dictionary whose order is content, and is written.</summary>
    OrderedDictionary,

    /// <summary>Its parts are priority and element. It is written in the order of its heap, which decides ties.</summary>
    PriorityQueue,
    DictionaryInterface,
    ImmutableDictionary,
    ImmutableSortedDictionary,
    FrozenDictionary,
    KeyValuePair,
    Tuple,

    /// <summary>A record, class or struct of the user, member by member.</summary>
    Object,

    /// <summary>A type that brings its own MemoryPack code.</summary>
    Packable,

    /// <summary>An abstract class or interface whose classes are listed for MemoryPack, or found by <see cref="Subclasses"/>: a tag, then
    /// the value by its class.</summary>
    Union,

    /// <summary>A type for which a converter of the project gives a surrogate: as a class or struct with that one member.</summary>
    Converted,
}
