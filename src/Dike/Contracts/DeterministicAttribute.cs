namespace Dike;

/// <summary>
/// Tells the analyzers that code gives the same results on every replica, so that they do not look into it: a cache that changes no result, or a library that they cannot see.
/// Nothing checks the claim. What the code does to the state is still followed.
/// </summary>
/// <remarks>On a type it holds for all members. On an assembly, without an id, it holds for all of it, in the eyes of those who reference it. The innermost attribute wins.</remarks>
[AttributeUsage(Targets, AllowMultiple = true, Inherited = false)]
public sealed class DeterministicAttribute : Attribute
{
    internal const AttributeTargets Targets = AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface
        | AttributeTargets.Constructor | AttributeTargets.Method | AttributeTargets.Property | AttributeTargets.Field;

    /// <summary>Speaks of what it stands on.</summary>
    public DeterministicAttribute()
    {
    }

    /// <summary>On the assembly: speaks of code that cannot be given an attribute, and wins over what that says of itself.</summary>
    /// <param name="documentationId">As in XML documentation: <c>N:Shop</c>, <c>T:Shop.Tax</c>, <c>M:Shop.Tax.Of(System.Decimal)</c>; <c>M:Shop.Tax.Of(*)</c> for all overloads.</param>
    public DeterministicAttribute(string documentationId) => DocumentationId = documentationId;

    /// <summary>The namespace, type or member that is meant; null for what the attribute stands on.</summary>
    public string? DocumentationId { get; }
}
