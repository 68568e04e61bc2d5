namespace Dike;

/// <summary>
/// Lets at most one key of a ring hold each value of a stored member. A command that would give a key another key's value is rejected
/// with <c>unique-taken</c>. Null is no value. Neither is an empty string or GUID, unless another member of the rule is set.
/// </summary>
/// <param name="name">Names the rule in refusals and look-ups: <c>"Email"</c> gives <c>OwnerOfEmailAsync(email)</c>.</param>
/// <param name="members">One to eight stored members, which are unique together. Write a nested one as <c>"_profile.Email"</c>.</param>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
public sealed class DikeUniqueAttribute(string name, params string[] members) : Attribute
{
    /// <summary>Names the rule in refusals and look-ups.</summary>
    public string Name { get; } = name;

    /// <summary>The stored members, which are unique together.</summary>
    public IReadOnlyList<string> Members { get; } = members;

    /// <summary>Whether strings that differ only in upper and lower case are the same value, in all members. Default: false.</summary>
    public bool IgnoreCase { get; set; }

    /// <summary>Like <see cref="IgnoreCase"/>, for only these of the <see cref="Members"/>.</summary>
    public string[] IgnoreCaseOf { get; set; } = [];

    /// <summary>Those of the <see cref="Members"/> in which null, an empty string and an empty GUID count as one value like any other.</summary>
    public string[] CountEmpty { get; set; } = [];
}
