namespace Dike;

/// <summary>Gives a member, parameter, enum value, subclass or tuple element the data that earlier builds have under another name.</summary>
/// <remarks>Keep it while a node or a backup has the old name. Add one for each earlier name.</remarks>
/// <param name="name">The earlier name, without its type or namespace.</param>
[AttributeUsage(
    AttributeTargets.Field | AttributeTargets.Property | AttributeTargets.Parameter | AttributeTargets.Class | AttributeTargets.Struct
        | AttributeTargets.Method,
    AllowMultiple = true,
    Inherited = false)]
public sealed class RenamedFromAttribute(string name) : Attribute
{
    /// <summary>The earlier name.</summary>
    public string Name { get; } = name;

    /// <summary>The current name of a tuple element in the member, parameter or method's result, if that is what was renamed.</summary>
    public string? Element { get; set; }
}
