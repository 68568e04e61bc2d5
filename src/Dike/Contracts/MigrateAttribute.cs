namespace Dike;

/// <summary>
/// Marks a static method of a state machine that converts a stored member. It takes the member's earlier type and returns the current one.
/// Without a parameter, it returns the value for data that lacks the member. It must be deterministic, like a command.
/// </summary>
/// <remarks>
/// It runs once for each value that is stored with the type of its parameter. If the type stays the same, also rename the member and add
/// <see cref="RenamedFromAttribute"/>, so that old and new values can be told apart.
/// </remarks>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true, Inherited = false)]
public sealed class MigrateAttribute : Attribute
{
    /// <summary>Converts a member of the machine.</summary>
    /// <param name="member">Its current name, or <c>nameof(Export)</c> for a whole custom snapshot.</param>
    public MigrateAttribute(string member) => Member = member;

    /// <summary>Converts a member of a class or struct, wherever the machine stores one.</summary>
    /// <param name="type">The class or struct.</param>
    /// <param name="member">The member's current name.</param>
    public MigrateAttribute(Type type, string member) => (Type, Member) = (type, member);

    /// <summary>The type that has the member, or null for the machine.</summary>
    public Type? Type { get; }

    /// <summary>The member's current name.</summary>
    public string Member { get; }
}
