namespace Dike.Analyzers.Proofs;

/// <summary>Why a command is not proven, as its author reads it.</summary>
internal static class Flaws
{
    public const string Borrowed = "it stores what may be in another place, too; store a new object, an argument or what was just taken out, and each once";
    public const string Items = "it may copy items that can change; add them one by one";
    public const string Interrupted = "an exception that is caught may leave an item twice in the list that is sorted or thinned out; let it fail the command";
    public const string Reentered = "a list that is sorted or thinned out may be changed meanwhile by a lambda or comparer; change it before or after";
    public const string Reference = "it hands on a reference to a place of the state; pass a local, and assign that";
    public const string Foreign = "code whose source is not here gets something that it could store into; pass values";
    public const string Unwritable = "it may make a value that cannot be written: a local time, an object of a derived class, a collection with a comparer of its own";
    public const string Opaque = "it touches a type that is [MemoryPackable], contains itself, or has accessors, transient members, a constructor that may refuse it at a restore, or keys that can change or have no Equals";
    public const string Transient = "it touches a [Transient] member";
    public const string Identity = "it compares objects that cannot change by their identity, which a restore does not keep; compare their members";
    public const string Arguments = "code that is not followed makes a part of its arguments; copy the values that the state needs";
    public const string Converted = "a converter writes a part of its state";
    public const string Unprovable = "proofs do not cover abstract types, JsonElement, LinkedList, PriorityQueue, multi-dimensional arrays "
        + "or collection interfaces in state; use a StateDictionary, StateList, StateSet or StateQueue, which needs no mark";

    public const string GenericBase = "the machine has a generic base class, whose code is not proven for its type arguments";
    public const string ForeignBase = "the machine has a base class in another project, whose code is not seen";
    public const string OwnExport = "code of the machine's own takes part in its export";
    public const string Ranking = "the constructor makes a sorted collection of keys that can change, whose comparer may look at any member; make it in an initializer";
    public const string Static = "it reads a static member that can be assigned";
    public const string Unlike = "another generator adds to its types what cannot be serialized";
    public const string Unseen = "what this does cannot be followed";
}
