namespace Dike.Generators.Shapes;

/// <summary>What serves in the place of a type of .NET that people keep data in and that cannot be written. Told nothing, they would mark it transient and lose that data.</summary>
internal static class Substitutes
{
    public static string? For(string type) => type switch
    {
        "ConcurrentDictionary" => "a Dictionary: commands run one at a time",
        "ConcurrentQueue" or "BlockingCollection" => "a Queue: commands run one at a time",
        "ConcurrentStack" => "a Stack: commands run one at a time",
        "ConcurrentBag" => "a List: commands run one at a time",
        "LinkedListNode" => "the item's id, or a SortedDictionary whose key is a running number",
        "ILookup" or "Lookup" or "IGrouping" => "a Dictionary<TKey, List<TValue>>",
        "KeyedCollection" => "an OrderedDictionary<TKey, TValue>",
        "JsonNode" or "JsonObject" or "JsonArray" or "JsonDocument" => "a JsonElement",
        "ReadOnlyObservableCollection" or "BindingList" or "Collection" or "ObservableCollection" or "ArrayList" =>
            "a List<T> or an ImmutableList<T>",
        "ArraySegment" => "an ImmutableArray",
        "Hashtable" => "a Dictionary<TKey, TValue> or an ImmutableDictionary<TKey, TValue>",
        "BitArray" => "an array of bool or of numbers",
        "StringBuilder" => "a string, or a List of them",
        "Random" => "context.Random in the command",
        "Tuple" => "a tuple in parentheses, or a record",
        "IPAddress" or "IPEndPoint" or "XElement" or "XDocument" => "its text",
        "TimeZoneInfo" or "CultureInfo" => "its id or name",
        _ => null,
    };
}
