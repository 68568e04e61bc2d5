using Dike.Analyzers.Libraries;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>
/// What one body does by itself. It does not depend on who calls it, so it is computed once per compilation and read by every rule and every handler.
/// Filled by one thread, and not changed once others can see it.
/// </summary>
internal sealed class MemberSummary
{
    /// <summary>What is a fault whoever calls it.</summary>
    public List<Finding> Findings { get; } = [];

    /// <summary>What is a fault or a call for some types, which callers may choose.</summary>
    public List<TypeUse> TypeUses { get; } = [];

    /// <summary>What is a fault if it is done to the state.</summary>
    public List<Effect> Effects { get; } = [];

    public List<CallEdge> Edges { get; } = [];

    /// <summary>Its uses of fields and properties of the compilation or of its own object, and of <c>this</c> as a whole.</summary>
    public List<IOperation> MemberUses { get; } = [];

    /// <summary>Its calls of <c>Reply.Reject</c>.</summary>
    public List<IOperation> Rejections { get; } = [];

    /// <summary>Whether it has a <c>throw</c>.</summary>
    public bool Throws { get; set; }

    /// <summary>Its calls that write to a context's logger.</summary>
    public List<SyntaxNode> LogCalls { get; } = [];

    /// <summary>Of a virtual member of another assembly: the same without the overrides there, which an heir in this project does not run. Null if there are none.</summary>
    public MemberSummary? OwnBody { get; set; }

    /// <summary>Of a member of another assembly: what the values that it gives out have to do with its object and its arguments.</summary>
    public List<SharedResult> Results { get; } = [];

    /// <summary>Of a member of an abstract class there: the names of the fields and properties of its object that it uses.</summary>
    public List<string> NamesUsed { get; } = [];

    /// <summary>Whether part of it does not compile, or is yet to be generated.</summary>
    public bool IsIncomplete { get; set; }
}
