using System.Collections.Immutable;
using System.Text;

namespace Dike.Workflows;

/// <summary>
/// A replay that waits for its next event, so that the next command need not decode the history and run the method from its start.
/// Not replicated: a command must have the same results with and without it.
/// </summary>
/// <param name="replay">The replay, with its decoded history.</param>
/// <param name="method">The <see cref="WorkflowMethod{T}"/> that it runs.</param>
internal sealed class SuspendedRun(WorkflowReplay replay, object method)
{
    /// <summary>Covers the stored bytes, the decoded steps and events, and their index.</summary>
    private const int BytesPerStoredByte = 5;

    private readonly HistoryRewriter _rewriter = new();

    public WorkflowReplay Replay => replay;

    public object Method => method;

    /// <summary>An estimate from above. It includes all that the method has allocated, because its locals may hold any of that.</summary>
    public long MemoryBytes => replay.Runner.AllocatedBytes + replay.CopiedBytes + ((long)BytesPerStoredByte * _rewriter.Bytes.Length);

    /// <summary>Whether the replay of a running instance stands exactly where a replay of its stored history would.</summary>
    public static bool CanSuspend(WorkflowReplay replay) => replay.History.Rules >= WorkflowRules.Scopes
        && !replay.Catalog.AlwaysReplays && replay.RefusedUpdates.Count == 0 && replay.Open.TrueForAll(IsAsReplayed);

    /// <summary>Whether this is the very array that the run wrote last. A rollback, an import or another write leaves another.</summary>
    public bool Fits(ImmutableArray<byte> stored) => stored == _rewriter.Bytes;

    /// <returns>The bytes of the history.</returns>
    public ImmutableArray<byte> Suspend()
    {
        replay.Suspend();
        return _rewriter.Write(replay.History);
    }

    /// <summary>A replay writes the request of a step that is held back anew, and reads an error from its stored bytes.</summary>
    private static bool IsAsReplayed(LiveStep step) =>
        step.Stored is not { StartedAt: 0, Outcome: WorkflowStepOutcome.Pending }
        && IsStoredWhole(step.Stored.Code) && IsStoredWhole(step.Stored.Error);

    /// <summary>UTF-8 cannot hold half of a surrogate pair.</summary>
    private static bool IsStoredWhole(string? text) => text is null || Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) == text;
}
