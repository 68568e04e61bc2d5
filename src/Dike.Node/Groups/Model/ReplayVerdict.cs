using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>What a <see cref="ReplayTrial"/> has found.</summary>
/// <param name="Build">The id of the revision that ran the log.</param>
internal sealed record ReplayVerdict(ulong Build)
{
    /// <summary>The first entry that the build may run differently, in words. Null if every command keeps its result.</summary>
    public string? FirstChange { get; init; }

    /// <summary>The slot of that entry, if it is the only such entry and the log's commands end about there. Otherwise none.</summary>
    public Slot SoleChange { get; init; }

    /// <summary>Why not even an operator may accept the replay, or null.</summary>
    public string? Refusal { get; init; }

    /// <summary>Whether the trial has reached the end of the log.</summary>
    public bool IsComplete { get; init; }

    public bool IsAcceptable => IsComplete && Refusal is null;
}
