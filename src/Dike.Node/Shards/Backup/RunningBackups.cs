using Dike.Hosting;
using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards.Backup;

/// <summary>The spools of a node. One whose client has gone silent is dropped.</summary>
internal sealed class RunningBackups(ShardSetup setup, GroupTable groups)
{
    private const int MaxBackups = 4;
    private const int IdleMs = 60_000;
    private const int MinPageBytes = 256;

    private readonly SortedDictionary<ulong, BackupSpool> _spools = [];

    public int MaxPayloadBytes => Math.Clamp(setup.TargetFrameBytes, MinPageBytes, BackupCall.MaxPayloadBytes);

    /// <summary>Captures some groups as they are now, and answers with the summary of one that is among them, or was captured before.</summary>
    public CallResult Capture(BackupRequest request, AppliedRing applier, AppliedRing[] captured, long nowMs)
    {
        BackupCall call = request.Call;
        if (call.IsOfReader && captured.Any(ring => ring.Contract.Name == DataProtectionContract.Name))
        {
            return request.Failed("the Data Protection keys need the role Admin, and the caller is a reader. Name the other rings with --ring");
        }

        if (!_spools.TryGetValue(call.Id, out BackupSpool? spool))
        {
            if (_spools.Count == MaxBackups)
            {
                Release(_spools.MinBy(pair => pair.Value.UsedAtMs).Key, $"{MaxBackups} other backups are running");
            }

            int pageBytes = Math.Clamp(request.Capture!.PageBytes, MinPageBytes, MaxPayloadBytes);
            _spools.Add(call.Id, spool = new BackupSpool(pageBytes, setup.Budgets.BackupSpool(call.Number)));
            BackupLog.Begun(setup.Logger, setup.Identity.Name, call.Id);
        }

        spool.UsedAtMs = nowMs;
        if (spool.Failure is { } failure)
        {
            return request.Failed(failure);
        }

        Array.ForEach(captured, ring => spool.Capture(ring, setup.Identity.Name, request.Capture!.PartsOf(ring.Description.Ring)));
        if (spool.SummaryOf(applier.Description.Group.Value) is not { } summary)
        {
            return request.Interrupted("the node has dropped the backup during the capture");
        }

        return request.Done(Payloads.Encode(summary.WriteCaptured));
    }

    /// <summary>Null while a shard exports. The answer must be sent before the next read, which reuses its buffer.</summary>
    public CallResult? Read(BackupRequest request, in Moment now)
    {
        if (!_spools.TryGetValue(request.Call.Id, out BackupSpool? spool))
        {
            return request.Interrupted($"the node has restarted, or dropped the backup after {IdleMs / 1000} s without a read");
        }

        spool.UsedAtMs = now.MonotonicMs;
        bool isInOrder = spool.TrySeek(request.Call.Number);
        while (spool.Wanted is { } capture)
        {
            if (groups.Find(capture.Group) is not { IsHalted: false, Loan: not null } host)
            {
                spool.Fill(capture);
                continue;
            }

            if (!host.IsBusy)
            {
                host.StepOnShard((_, _, _) => spool.Fill(capture), now);
            }

            return null;
        }

        ReadOnlyMemory<byte> page = spool.Read();
        return spool.Failure is { } failure ? request.Failed(failure)
            : isInOrder ? request.Done(page)
            : request.Interrupted($"page {request.Call.Number} is not the next one");
    }

    public void Release(ulong id, string? problem = null)
    {
        if (_spools.Remove(id, out BackupSpool? spool) && (spool.Failure ?? problem) is { } reason)
        {
            BackupLog.Dropped(setup.Logger, setup.Identity.Name, id, reason);
        }

        spool?.End("it was released");
    }

    public void Expire(long nowMs)
    {
        if (_spools.Count > 0 && _spools.MinBy(pair => pair.Value.UsedAtMs) is var oldest && nowMs - oldest.Value.UsedAtMs > IdleMs)
        {
            Release(oldest.Key, $"its client has read nothing for {IdleMs / 1000} s");
        }
    }
}
