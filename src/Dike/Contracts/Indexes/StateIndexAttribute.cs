namespace Dike;

/// <summary>
/// Lets callers find keys by stored members, as in <c>dike.OrderPartitions().ByStatus("acme", Status.Open).KeysAsync()</c>.
/// Each replica builds and keeps the index by itself, so a deploy may add, change or remove it.
/// </summary>
/// <param name="name">The name of the generated methods.</param>
/// <param name="members">
/// One to eight stored members, in the order of sorting. Write a nested one as <c>"_profile.Email"</c>, and the size of a collection as
/// <c>"_fans.Count"</c>. One of them may stand for each item of a collection: <c>"_tags"</c>, <c>"_lines[].Product"</c> or <c>"_votes.Keys"</c>.
/// </param>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true, Inherited = false)]
public sealed class StateIndexAttribute(string name, params string[] members) : Attribute
{
    /// <summary>The name of the generated methods.</summary>
    public string Name { get; } = name;

    /// <summary>The stored members, in the order of sorting.</summary>
    public IReadOnlyList<string> Members { get; } = members;

    /// <summary>Those of the <see cref="Members"/> whose strings are found and sorted without regard to case.</summary>
    public string[] IgnoreCase { get; set; } = [];
}
