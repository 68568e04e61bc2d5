namespace Dike.Generators.Shapes;

/// <summary>What there is to know about collections beyond their form.</summary>
internal static class CollectionForms
{
    /// <summary>Whether the collection has a comparer that a reader must have too.</summary>
    public static bool HasComparer(TypeForm form) =>
        IsHashed(form) || IsSorted(form) || form is TypeForm.ImmutableHashSet or TypeForm.ImmutableDictionary or TypeForm.FrozenSet or TypeForm.FrozenDictionary;

    /// <summary>Whether a reader takes an existing instance: to refill it, or for its comparer alone.</summary>
    public static bool IsRestorable(TypeForm form) => HasComparer(form) || IsRefilled(form);

    /// <summary>Whether an existing instance is refilled.</summary>
    public static bool IsRefilled(TypeForm form) =>
        IsHashed(form) || form is TypeForm.SortedSet or TypeForm.SortedDictionary or TypeForm.SortedList or TypeForm.List or TypeForm.Queue
            or TypeForm.Stack
            or TypeForm.LinkedList or TypeForm.PriorityQueue;

    public static bool IsSet(TypeForm form) => form is TypeForm.HashSet or TypeForm.SortedSet or TypeForm.SetInterface
        or TypeForm.ImmutableHashSet or TypeForm.ImmutableSortedSet or TypeForm.FrozenSet;

    public static bool IsDictionary(TypeForm form) => form is TypeForm.Dictionary or TypeForm.SortedDictionary or TypeForm.SortedList or TypeForm.OrderedDictionary
        or TypeForm.DictionaryInterface or TypeForm.ImmutableDictionary or TypeForm.ImmutableSortedDictionary or TypeForm.FrozenDictionary
        or TypeForm.PriorityQueue;

    public static bool IsSorted(TypeForm form) =>
        form is TypeForm.SortedSet or TypeForm.SortedDictionary or TypeForm.SortedList or TypeForm.ImmutableSortedSet
            or TypeForm.ImmutableSortedDictionary
            or TypeForm.PriorityQueue;

    /// <summary>The class that a restore puts behind a list, set or dictionary interface; null for other forms.</summary>
    public static string? RestoredClassOf(TypeForm form) => form switch
    {
        TypeForm.ListInterface => "List",
        TypeForm.SetInterface => "HashSet",
        TypeForm.DictionaryInterface => "Dictionary",
        _ => null,
    };

    public static bool IsImmutableSequence(TypeForm form) => form is TypeForm.ImmutableArray or TypeForm.ImmutableList or TypeForm.ImmutableQueue or TypeForm.ImmutableStack;

    /// <summary>Whether it is made by a builder.</summary>
    public static bool IsImmutableKeyed(TypeForm form) => form is TypeForm.ImmutableHashSet or TypeForm.ImmutableSortedSet
        or TypeForm.ImmutableDictionary or TypeForm.ImmutableSortedDictionary;

    /// <summary>The method that makes a type of the list, set or dictionary that was read; empty where that is one already.</summary>
    public static string ConversionTo(string type) => type switch
    {
        "IImmutableSet" => "global::System.Collections.Immutable.ImmutableHashSet.CreateRange",
        "IImmutableDictionary" => "global::System.Collections.Immutable.ImmutableDictionary.CreateRange",
        "ReadOnlyCollection" or "ReadOnlySet" or "ReadOnlyDictionary" => "global::System.Collections.Generic.CollectionExtensions.AsReadOnly",
        _ => "",
    };

    private static bool IsHashed(TypeForm form) => form is TypeForm.HashSet or TypeForm.Dictionary or TypeForm.OrderedDictionary;
}
