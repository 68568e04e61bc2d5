namespace Dike;

/// <summary>Tells the analyzers that code can give other results on another replica or at another time. A handler that reaches it is an error (DIKE0006); a reply delegate may use it.</summary>
/// <remarks>On a type it holds for all members. On an assembly, without an id, it holds for all of it, in the eyes of those who reference it. The innermost attribute wins.</remarks>
[AttributeUsage(DeterministicAttribute.Targets, AllowMultiple = true, Inherited = false)]
public sealed class NondeterministicAttribute : Attribute
{
    /// <summary>Speaks of what it stands on.</summary>
    public NondeterministicAttribute()
    {
    }

    /// <inheritdoc cref="DeterministicAttribute(string)"/>
    public NondeterministicAttribute(string documentationId) => DocumentationId = documentationId;

    /// <inheritdoc cref="DeterministicAttribute.DocumentationId"/>
    public string? DocumentationId { get; }

    /// <summary>Why, or what to do instead; the error's message ends with it.</summary>
    public string? Reason { get; set; }
}
