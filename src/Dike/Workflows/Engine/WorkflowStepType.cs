using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>An effect, command, workflow or signal that a workflow can await. Made by generated code.</summary>
/// <param name="name">Its kind and wire name, such as <c>effect Charge</c>. Histories store it.</param>
/// <param name="command">The wire name of the command that brings its outcome.</param>
/// <param name="shape">A hash of its parameters' types, or 0 if equal arguments may have different bytes.</param>
/// <param name="isCompensation">Whether a <c>catch</c> or <c>finally</c> can run it, so that a cancel must not skip it.</param>
/// <param name="values">Where its values are kept; null if it has none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowStepType(string name, string command, uint shape, bool isCompensation, WorkflowValues? values)
{
    /// <summary>Whether its arguments are written without running the user's code, so that a replay need not write them again.</summary>
    public bool HasPlainArguments { get; init; }

    internal static WorkflowStepType Delay { get; } = new("delay", "", 0, false, null);

    /// <summary>Of an update, finds the caller's ticket in a stored value. Only a rejection can use it, because its type is lost.</summary>
    internal Func<object, Deferred<bool>>? TicketOf { get; init; }

    internal string Name => name;

    internal string Command => command;

    internal uint Shape => shape;

    internal bool IsCompensation => isCompensation;

    internal WorkflowValues? Values => values;
}
