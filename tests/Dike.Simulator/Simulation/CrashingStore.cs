using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Simulation;

/// <summary>A node's store as its shard sees it: the place where a plan lets the process die around an append.</summary>
internal sealed class CrashingStore(SimulatedStore store, SimulatedNode node, RunTrace trace) : ILogStore
{
    /// <inheritdoc/>
    public LogPosition SyncedUpTo => store.SyncedUpTo;

    /// <inheritdoc/>
    public string? Shortage => store.Shortage;

    /// <inheritdoc/>
    public void Recover(Action<LogRecord> visit) => store.Recover(visit);

    /// <inheritdoc/>
    public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed) => store.Start(onSynced, onFailed);

    /// <inheritdoc/>
    public LogPosition Append(ReadOnlySpan<LogRecord> records)
    {
        node.Reach(CrashPoint.BeforeAppend);
        LogPosition position = store.Append(records);
        foreach (LogRecord record in records)
        {
            trace.Note(node.Index, TraceEvent.Appended, record.Group.Value, record.Write.Number, record.Write);
        }

        node.Reach(CrashPoint.AfterAppend);
        foreach (LogRecord record in records)
        {
            if (PointOf(record.Write) is { } point)
            {
                node.Reach(point);
            }
        }

        return position;
    }

    /// <inheritdoc/>
    public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) => store.Read(group, first, last);

    /// <inheritdoc/>
    public IReadOnlyList<GroupId> TakeCheckpointRequests() => store.TakeCheckpointRequests();

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => store.DisposeAsync();

    private static CrashPoint? PointOf(LogWrite write) => write switch
    {
        PromiseWrite => CrashPoint.AfterPromise,
        ConfigurationWrite => CrashPoint.AfterStopSign,
        AcceptWrite accept when accept.Batches.Any(IsStopSign) => CrashPoint.AfterStopSign,
        SyncWrite sync when sync.Batches.Any(IsStopSign) => CrashPoint.AfterStopSign,
        _ => null,
    };

    private static bool IsStopSign(EntryBatch batch) => batch.Kind == EntryKind.StopSign;
}
