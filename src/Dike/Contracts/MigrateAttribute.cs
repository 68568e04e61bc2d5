namespace Dike;

/// <summary>
/// Marks a static method of a state machine that converts a member, a parameter, a result or a whole object. It takes the earlier type and
/// returns the current one. Without a parameter, it returns the value for data that lacks the member. It must be deterministic, like a command.
/// </summary>
/// <remarks>
/// It runs once for each value that is stored with the type of its parameter. If the type stays the same, also rename the member and add
/// <see cref="RenamedFromAttribute"/>, so that old and new values can be told apart.
/// </remarks>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true, Inherited = false)]
public sealed class MigrateAttribute : Attribute
{
    /// <summary>
    /// Computes members of the machine from its earlier members. The method takes a record or tuple with the earlier members that it needs,
    /// and returns one with the members that it sets. Both go by name.
    /// </summary>
    public MigrateAttribute() => Member = "";

    /// <summary>The same for a class or struct, wherever the machine has one. The method may return that type itself.</summary>
    /// <param name="type">The class or struct.</param>
    public MigrateAttribute(Type type)
        : this(type, "")
    {
    }

    /// <summary>Converts a member of the machine, or the result of a command or query.</summary>
    /// <param name="member">Its current name, or <c>nameof(Export)</c> for a whole custom snapshot.</param>
    public MigrateAttribute(string member) => Member = member;

    /// <summary>Converts a member of a class or struct, wherever the machine stores one.</summary>
    /// <param name="type">The class or struct.</param>
    /// <param name="member">The member's current name.</param>
    public MigrateAttribute(Type type, string member) => (Type, Member) = (type, member);

    /// <summary>Converts a parameter of a command, query or effect.</summary>
    /// <param name="method">The name of that method.</param>
    /// <param name="parameter">The parameter's current name.</param>
    public MigrateAttribute(string method, string parameter)
        : this(method) => Parameter = parameter;

    /// <summary>The type that has the member, or null for the machine.</summary>
    public Type? Type { get; }

    /// <summary>The current name of the member or method. Empty for a whole object.</summary>
    public string Member { get; }

    /// <summary>The parameter's current name, or null.</summary>
    public string? Parameter { get; }

    /// <summary>The earlier name whose values the method converts. Needed only if the member had one type under several names.</summary>
    public string? From { get; set; }

    /// <summary>Whether the method converts the other way, from the current type to the earlier one, for calls with an earlier build.</summary>
    public bool Reverse { get; set; }
}
