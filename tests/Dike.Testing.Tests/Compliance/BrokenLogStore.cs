using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Tests.Compliance;

/// <summary>What a store does wrong.</summary>
public enum StoreFault
{
    None,
    LosesARecord,
    SwapsTwoRecords,
    GivesARecordTwice,
    CutsPayloads,
    ReportsBeforeTheSync,
    ReportsOutOfOrder,
    LosesWhatIsQueuedAtTheStop,
    ForgetsEntriesThatACheckpointLeaves,
    ForgetsCheckpoints,
    CountsPositionsAnew,
    IsUsableAtOnce,
    GoesOnAfterAFailure,
    IsAlwaysShortOfSpace,
    ReadsPastTheEnd,
    ForgetsTombstones,
}

/// <summary>The store in memory with one fault planted: the suite must name it. Outlives its restarts by <see cref="Reopen"/>.</summary>
internal sealed class BrokenLogStore(StoreFault fault, MemoryLogStore inner) : ILogStore
{
    private Action<LogPosition> _onSynced = _ => { };
    private bool _isRecovered;
    private bool _isEnded;
    private long _shift;
    private long _last;

    public LogPosition SyncedUpTo => fault == StoreFault.ReportsBeforeTheSync ? new LogPosition(_last) : Outside(inner.SyncedUpTo);

    public string? Shortage => fault == StoreFault.IsAlwaysShortOfSpace ? "no space" : null;

    public BrokenLogStore Reopen() => new(fault, inner.Crash());

    public void FailNextWrite() => inner.FailNextWrite(new IOException("disk gone"));

    public void Recover(Action<LogRecord> visit)
    {
        if (fault == StoreFault.IsUsableAtOnce && _isRecovered)
        {
            return;
        }

        List<LogRecord> records = [];
        inner.Recover(records.Add);
        _shift = fault == StoreFault.CountsPositionsAnew ? inner.SyncedUpTo.Value : 0;
        _isRecovered = true;
        Spoil(records).ForEach(visit);
    }

    public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed)
    {
        _onSynced = onSynced;
        inner.Start(position => Report(position, onSynced), onFailed);
        if (fault is StoreFault.ReportsBeforeTheSync or StoreFault.LosesWhatIsQueuedAtTheStop)
        {
            inner.HoldSyncs();
        }
    }

    public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) => inner.Read(group, first, fault == StoreFault.ReadsPastTheEnd ? last + 2 : last);

    public LogPosition Append(ReadOnlySpan<LogRecord> records)
    {
        try
        {
            LogPosition position = Outside(inner.Append(records));
            _last = position.Value;
            if (fault == StoreFault.ReportsBeforeTheSync)
            {
                _onSynced(position);
            }

            return position;
        }
        catch (IOException) when (fault == StoreFault.GoesOnAfterAFailure)
        {
            return new LogPosition(++_last);
        }
    }

    public void Abandon()
    {
        _isEnded = true;
        inner.Abandon();
    }

    public ValueTask DisposeAsync()
    {
        if (fault != StoreFault.LosesWhatIsQueuedAtTheStop || _isEnded)
        {
            return inner.DisposeAsync();
        }

        Abandon();
        return ValueTask.CompletedTask;
    }

    private LogPosition Outside(LogPosition position) => new(position.Value - _shift);

    private void Report(LogPosition position, Action<LogPosition> onSynced)
    {
        if (fault == StoreFault.ReportsBeforeTheSync)
        {
            return;
        }

        onSynced(Outside(position));
        if (fault == StoreFault.ReportsOutOfOrder && position.Value > 1)
        {
            onSynced(Outside(new LogPosition(position.Value - 1)));
            onSynced(Outside(position));
        }
    }

    private List<LogRecord> Spoil(List<LogRecord> records)
    {
        int middle = records.Count / 2;
        switch (fault)
        {
            case StoreFault.LosesARecord when records.Count > 1:
                records.RemoveAt(middle);
                break;
            case StoreFault.SwapsTwoRecords when records.Count > 1:
                (records[middle], records[middle - 1]) = (records[middle - 1], records[middle]);
                break;
            case StoreFault.GivesARecordTwice when records.Count > 1:
                records.Insert(middle, records[middle]);
                break;
            case StoreFault.CutsPayloads:
                return [.. records.Select(Cut)];
            case StoreFault.ForgetsCheckpoints:
                records.RemoveAll(record => record.Write is CheckpointWrite);
                break;
            case StoreFault.ForgetsTombstones:
                records.RemoveAll(record => record.Write is CheckpointWrite { State.HasLeft: true });
                break;
            case StoreFault.ForgetsEntriesThatACheckpointLeaves:
                return [.. records.Where((record, i) => !records.Skip(i + 1).Any(later => later.Group == record.Group && later.Write is CheckpointWrite))];
        }

        return records;
    }

    /// <summary>Payloads of more than a megabyte lose their last byte.</summary>
    private static LogRecord Cut(LogRecord record) => record.Write is AcceptWrite { Batches: [{ Payload.Length: > 1 << 20 } batch, ..] } accept
        ? record with { Write = accept with { Batches = accept.Batches.SetItem(0, batch with { Payload = batch.Payload[..^1] }) } }
        : record;
}
