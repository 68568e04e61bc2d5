using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>
/// What a full heap means for a node's groups. A replica must apply whatever is decided, so a leader refuses growth as soon as any running member
/// is full. Owned by the shard.
/// </summary>
internal sealed class MemoryGuard(ShardSetup setup, GroupTable groups, NodeControl control)
{
    private const string Remedy = "Delete keys, raise the heap limit, or add nodes.";
    private const int LookTicks = 5;

    private int _ticks;
    private long _overdueLogBytes;
    private bool _isAnyFull;
    private bool _holdsMessages;

    /// <summary>What heartbeats say. Released nodes could not read it.</summary>
    public MemoryPressure Reported { get; private set; }

    public SessionGuard Sessions { get; } = new(setup, groups);

    /// <summary>Null while there is no pressure.</summary>
    public string? Finding => setup.Heap is { Pressure: not MemoryPressure.None } heap
        ? $"Its memory is {(IsFull ? "full" : "nearly full")}: live data takes {heap.Live >> 20} of {heap.Limit >> 20} MiB. "
            + (heap.IsDerived ? "That limit is 75% of the memory that other processes leave. To fix it, set DOTNET_GCHeapHardLimit. " : "")
            + (KeyBytes >= heap.Limit / 10 ? $"Idempotency keys take {KeyBytes >> 20} MiB until they expire. " : "")
            + (_overdueLogBytes > 0 ? "That includes a long log, which a restart would load, until a snapshot cuts it. " : "")
            + $"{Refused(Own)} {(IsFull ? "are refused" : $"will be refused from {heap.FullBytes >> 20} MiB")} (Dike:Limits:MaxMemoryPercent). "
            + Remedy
        : null;

    private MemoryPressure Own => setup.Heap?.Pressure ?? MemoryPressure.None;

    private long KeyBytes => groups.Rings.Sum(static host => host.IsHalted ? 0 : host.Summary.IdempotencyBytesInMemory);

    private bool IsFull => Own >= MemoryPressure.Full;

    public void Tick(in Moment now)
    {
        if (setup.Heap is not null && ++_ticks % LookTicks == 0)
        {
            WatchLogs(now);
        }

        Sessions.Tick();
        MemoryPressure before = Own;
        setup.Heap?.Tick(now.MonotonicMs, _overdueLogBytes);
        if (Own != before)
        {
            Log();
        }

        if (Own != Reported)
        {
            Reported = Own;
            control.MarkChanged();
        }

        _isAnyFull = false;
        for (int place = 0; place < control.Places.Count; place++)
        {
            _isAnyFull |= PressureAt(place) >= MemoryPressure.Full;
        }

        _holdsMessages = _isAnyFull && groups.Rings.Sum(host => host.IsHalted ? 0 : host.Summary.MessageBytes) > setup.Heap?.Limit / 20;
    }

    /// <summary>Why the group must not grow, or null. The directory always may, because the remedies need it.</summary>
    public Shortage? Of(GroupHost host)
    {
        if (!_isAnyFull || host.Description.Group == GroupId.Directory)
        {
            return null;
        }

        (string node, MemoryPressure worst) = ("", MemoryPressure.None);
        foreach (Member member in host.Core.Log.Members.Current)
        {
            if (control.Places.IndexOf(member.Node) is >= 0 and int place && PressureAt(place) > worst)
            {
                (node, worst) = (member.Node, PressureAt(place));
            }
        }

        return worst < MemoryPressure.Full
            ? null
            : new Shortage($"The memory of node '{node}' is full. {Refused(worst)} are refused. {Remedy}", IsPassing: false)
            {
                Memory = worst,
                IsOfMessages = _holdsMessages,
            };
    }

    private static string Refused(MemoryPressure pressure) => pressure == MemoryPressure.Critical
        ? "New keys and all commands with arguments, except deletes,"
        : $"New keys and commands with over {Growth.SmallBytes} bytes of arguments";

    private MemoryPressure PressureAt(int place) => place == control.Liveness.Core.Self ? Own : control.Liveness.Core.ReportOf(place).Memory;

    /// <summary>Writers can outrun snapshots. A restart loads the whole log, so it counts as memory beyond its usual size.</summary>
    private void WatchLogs(in Moment now)
    {
        _overdueLogBytes = Math.Max(groups.All.Sum(ReleasedBytes) - setup.Budgets.Journal, 0);

        // The journal asks for snapshots only while it grows. A replica that lags must not cost the others their writes.
        if (_overdueLogBytes > 0 && Own != MemoryPressure.None
            && groups.All.MaxBy(ReleasedBytes) is { Summary.IsTakingSnapshot: false, SnapshotFailure: null } longest)
        {
            longest.Step(static (core, isForced, moment, outputs) => core.TakeSnapshot(isForced, moment, outputs), IsFull, now);
        }

        static long ReleasedBytes(GroupHost host) => host.IsHalted || host.IsBlocked ? 0 : host.Summary.ReleasedLogBytes;
    }

    private void Log()
    {
        if (Finding is not { } finding)
        {
            MemoryLog.Recovered(setup.Logger, setup.Identity.Name);
        }
        else if (IsFull)
        {
            MemoryLog.Full(setup.Logger, setup.Identity.Name, finding);
        }
        else
        {
            MemoryLog.NearlyFull(setup.Logger, setup.Identity.Name, finding);
        }
    }
}
