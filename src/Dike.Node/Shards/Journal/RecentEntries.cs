using System.Collections.Immutable;
using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>
/// Keeps only the newest entries of the shard's long logs in memory, and feeds whoever lacks older ones from the store. Only what is applied and synced leaves the memory, so no truncation ever
/// reaches it. The store is read on another thread: a replica that is far behind holds up nobody's commands. Owned by the shard.
/// </summary>
internal sealed class RecentEntries(ShardSetup setup, GroupTable groups, TurnJournal journal)
{
    /// <summary>So many messages wait for the store at most. Whoever is not answered asks again.</summary>
    private const int MostReads = 16;

    // By their numbers.
    private readonly SortedDictionary<int, GroupHost> _long = [];
    private bool _isReleasing;
    private int _reads;

    /// <summary>A turn ends, and all that it wrote is with the journal: if there is too much in memory, what is applied by now leaves it once that is synced.</summary>
    public void EndTurn(bool isTick)
    {
        foreach (GroupHost host in groups.Touched)
        {
            if (!host.HasLongLog && IsLong(host))
            {
                host.HasLongLog = true;
                _long[host.Description.Group.Value] = host;
            }
        }

        if (isTick && !_isReleasing && _long.Count > 0)
        {
            PlanRelease();
        }
    }

    private void PlanRelease()
    {
        foreach (GroupHost host in _long.Values.Where(static host => !host.IsBusy && !IsLong(host)).ToArray())
        {
            host.HasLongLog = false;
            _long.Remove(host.Description.Group.Value);
        }

        if (_long.Values.Sum(static host => host.Summary.LogBytesInMemory) > setup.RecentLogBytes)
        {
            // A group in the middle of a step may have applied entries that the journal has not got.
            (GroupHost Host, Slot Applied)[] logs =
                [.. _long.Values.Where(static host => host.Loan?.Step is null).Select(static host => (host, host.Summary.Applied))];
            _isReleasing = true;
            journal.WhenSynced(() => Release(logs));
        }
    }

    /// <summary>Sends a message of a group: at once, or when the store has given back the entries in it that are released.</summary>
    public void Send(StoredLog log, PeerOutbox outbox, in PeerEnvelope envelope)
    {
        if (!envelope.AskedEntries.Any(static batch => batch.Released is not null))
        {
            outbox.Add(envelope);
        }
        else if (outbox.Link is { } link && _reads < MostReads)
        {
            _reads++;
            setup.RunAside(ReadOf(log, outbox, link, envelope));
        }
    }

    /// <summary>The store has answered.</summary>
    public void Receive(EntriesRead read, in Moment now)
    {
        Invariant.Require(_reads > 0, $"entries of group {read.Envelope.Group} that nobody asked for");
        _reads--;
        if (groups.Find(read.Envelope.Group.Value) is not { IsHalted: false } host)
        {
            return;
        }

        if (read.Fault is null)
        {
            // What was meant for an old link must not travel on the new one: its receiver would take it for fresh.
            if (read.Outbox.Link == read.Link)
            {
                read.Outbox.Add(read.Envelope);
            }
        }
        else if (!host.Summary.IsTakingSnapshot && read.Envelope.AskedEntries[0].First > host.Summary.Snapshot)
        {
            // They are applied, so a snapshot stands for them: for who has asked, and for this node's next start.
            NodeLog.EntriesUnreadable(setup.Logger, setup.Identity.Name, host.Description.Group.Value, read.Fault);
            host.Step(static (core, _, moment, outputs) => core.TakeSnapshot(isForced: true, moment, outputs), 0, now);
        }
    }

    /// <summary>Where entries stay in memory the store has none to give back.</summary>
    private static bool IsLong(GroupHost host) =>
        host.Core.Log.Stored.BytesInMemory > host.Core.Log.Stored.LeastBytes && !host.IsHalted && host.Records.Durability != Durability.Memory;

    private static Func<ShardInput> ReadOf(StoredLog log, PeerOutbox outbox, IPeerLink link, PeerEnvelope envelope) => () =>
    {
        log.TryRecall(envelope.AskedEntries, out ImmutableArray<EntryBatch> batches, out string? fault);
        return new EntriesRead(outbox, link, envelope.With(batches), fault);
    };

    private void Release((GroupHost Host, Slot Applied)[] logs)
    {
        _isReleasing = false;
        foreach ((GroupHost host, Slot applied) in logs.Where(static log => !log.Host.IsHalted && !log.Host.IsBlocked))
        {
            host.WhenFree(_ => host.Core.Log.Stored.Release(applied, setup.RecentLogBytes / logs.Length), default);
        }
    }
}
