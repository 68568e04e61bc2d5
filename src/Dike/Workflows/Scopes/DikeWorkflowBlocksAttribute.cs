using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>Says which awaits of an async method stand in a <c>catch</c> or <c>finally</c>. Made by generated code.</summary>
/// <param name="method">The type and the method, and the local function or <c>=&gt;</c>, with slashes between them.</param>
/// <param name="awaits">Like <see cref="Checked"/>, but in the order that feature level 7 assumes, which can be wrong.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DikeWorkflowBlocksAttribute(string method, string awaits) : Attribute
{
    /// <summary>For each await, in the order of the compiler's states: <c>c</c> in a catch, <c>f</c> in a finally, else <c>-</c>.</summary>
    /// <remarks>It is a property, because another constructor would change the hash of every library that has this attribute.</remarks>
    public string? Checked { get; set; }

    internal string Method => method;

    internal string Guessed => awaits;
}
