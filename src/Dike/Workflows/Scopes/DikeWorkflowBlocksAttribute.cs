using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>Says which awaits of an async method stand in a <c>catch</c> or <c>finally</c>. Made by generated code.</summary>
/// <param name="method">The type and the method, and the local function or <c>=&gt;</c>, with slashes between them.</param>
/// <param name="awaits">For each await, in the order of the compiler's states: <c>c</c> in a catch, <c>f</c> in a finally, else <c>-</c>.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DikeWorkflowBlocksAttribute(string method, string awaits) : Attribute
{
    internal string Method => method;

    internal string Awaits => awaits;
}
