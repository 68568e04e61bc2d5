namespace Dike;

/// <summary>Gives a stored member, an enum value or a subclass the data that earlier builds stored under another name.</summary>
/// <remarks>Keep it while a node or a backup has the old name. Add one for each earlier name.</remarks>
/// <param name="name">The earlier name, without its type or namespace.</param>
[AttributeUsage(
    AttributeTargets.Field | AttributeTargets.Property | AttributeTargets.Parameter | AttributeTargets.Class | AttributeTargets.Struct,
    AllowMultiple = true,
    Inherited = false)]
public sealed class RenamedFromAttribute(string name) : Attribute
{
    /// <summary>The earlier name.</summary>
    public string Name { get; } = name;
}
