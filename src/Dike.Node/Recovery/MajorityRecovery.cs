using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Identity;
using Dike.Node.Persistence;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;
using Dike.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Recovery;

/// <summary>
/// The way out when a majority of the nodes is gone for good: the data directory of one that is left becomes that of a cluster which goes on with it alone, under an id of its own, so that whoever
/// was given up stays out. Unsafe: what only the others had is lost. Works on the directory of a stopped node; called by the command line.
/// </summary>
internal static class MajorityRecovery
{
    /// <summary>Says what <see cref="ApplyAsync(string, bool)"/> would do. Changes nothing.</summary>
    /// <param name="path">The data directory of a stopped node.</param>
    /// <param name="beginsLostAnew">Whether groups of which this node has nothing begin anew.</param>
    /// <exception cref="DikeConfigurationException">There is nothing to recover: it is no such directory, it is in use, or its cluster has no majority to lose.</exception>
    /// <exception cref="DikeStorageException">Its data are damaged.</exception>
    public static RecoveryReport Look(string path, bool beginsLostAnew)
    {
        try
        {
            using DataDirectory directory = OpenToRead(path);
            return Look(directory, beginsLostAnew);
        }
        catch (Exception error) when (IsDamage(error))
        {
            throw Damaged(path, error);
        }
    }

    /// <summary>As above, in an open directory.</summary>
    internal static RecoveryReport Look(DataDirectory directory, bool beginsLostAnew)
    {
        (NodeIdentity self, ClusterMembership membership) = RequireMember(directory);
        RecoveryMark? begun = RecoveryMark.Unfinished(directory, membership);
        WriteAheadLog journal = OpenJournal(directory, self, membership, new WriteAheadLogOptions());
        RecoveryPlan plan = Study(directory, self, membership, journal, beginsLostAnew || begun is { BeginsLostAnew: true });
        return Report(directory, self, membership, plan, begun?.ClusterId);
    }

    /// <summary>Has the node of a directory go on alone. Killed at any point, the next run goes on where this one ended; until then the node does not start.</summary>
    /// <inheritdoc cref="Look(string, bool)"/>
    public static async Task<RecoveryReport> ApplyAsync(string path, bool beginsLostAnew)
    {
        // Opening a directory for good makes one, or a lock in it: first it must be known to be the right one.
        using (DataDirectory look = OpenToRead(path))
        {
            RequireMember(look);
        }

        using DataDirectory directory = Open(path);
        return await ApplyAsync(directory, beginsLostAnew, new WriteAheadLogOptions()).ConfigureAwait(false);
    }

    /// <summary>As above, in an open directory.</summary>
    internal static async Task<RecoveryReport> ApplyAsync(DataDirectory directory, bool beginsLostAnew, WriteAheadLogOptions options)
    {
        try
        {
            (NodeIdentity self, ClusterMembership membership) = RequireMember(directory);
            RecoveryMark? begun = RecoveryMark.Unfinished(directory, membership);
            beginsLostAnew |= begun is { BeginsLostAnew: true };
            WriteAheadLog journal = OpenJournal(directory, self, membership, options);
            RecoveryPlan plan = Study(directory, self, membership, journal, beginsLostAnew);
            RecoveryReport report = Report(directory, self, membership, plan, begun?.ClusterId);
            if (!report.IsNeeded)
            {
                return report;
            }

            // Version 4 GUIDs carry 122 bits of the system's random source: two survivors that are both recovered never share an id.
            Guid next = begun?.ClusterId ?? Guid.NewGuid();
            RosterState roster = ReadRoster(directory, membership);
            new RecoveryMark(next, beginsLostAnew).Write(directory);
            await AppendAsync(journal, plan.Records).ConfigureAwait(false);
            Roster.Adopt(directory, roster.GiveUpOthers(membership.IndexOf(self.Name), self.Incarnation, plan.DirectoryConfiguration));

            // Whoever was barred is given up with all others; and the node would not start without the document.
            PeerBoots.Renew(directory);

            // The last of all: from here on the node starts, as a member of the cluster with the new id.
            Documents.Write(directory, NodeFiles.MembershipDocument, membership.GiveUpOthers(next, self).Write);
            return report with { NextClusterId = next, IsApplied = true };
        }
        catch (Exception error) when (IsDamage(error))
        {
            throw Damaged(directory.Location, error);
        }
        catch (IOException error)
        {
            throw Refusal.Storage($"The recovery of '{directory.Location}' did not get to its end: {error.Message} Run it again: it goes on where it ended.", error);
        }
    }

    /// <summary>Of the others it only says who counts, and they are given up: damage to it is no reason to stop.</summary>
    private static RosterState ReadRoster(DataDirectory directory, ClusterMembership membership)
    {
        try
        {
            return Roster.Read(directory, membership);
        }
        catch (Exception error) when (IsDamage(error))
        {
            return RosterState.Founded(membership);
        }
    }

    private static DataDirectory Open(string path)
    {
        try
        {
            return DataDirectory.Open(path);
        }
        catch (IOException error) when (!IsDamage(error))
        {
            throw Refusal.Configuration(error.Message, error);
        }
    }

    private static DataDirectory OpenToRead(string path)
    {
        if (!System.IO.Directory.Exists(path))
        {
            throw Refusal.Configuration($"'{path}' is no directory. Give the data directory of a stopped node.");
        }

        DataDirectory directory = DataDirectory.OpenToRead(path, new ReadOnlyFileSystem(static _ => { }), keepsOut: true, out bool isInUse);
        if (!isInUse)
        {
            return directory;
        }

        directory.Dispose();
        throw Refusal.Configuration($"'{directory.Location}' is in use by a running node. If it runs, see first whether the others come back; to go on without them, stop it.");
    }

    private static (NodeIdentity Self, ClusterMembership Membership) RequireMember(DataDirectory directory)
    {
        (NodeIdentity? self, ClusterMembership? membership) = NodeFiles.ReadKnown(directory);
        if (self is null || membership is null)
        {
            throw Refusal.Configuration(
                $"'{directory.Location}' {(self is null ? "is no data directory of a node" : $"belongs to node '{self.Name}', which has never been a member of a cluster")}: there is nothing to recover.");
        }

        if (OtherStoreOf(directory) is { } store)
        {
            throw Refusal.Configuration(
                $"The log in '{directory.Location}' is kept by the store '{store}', and only one that the journal keeps can be recovered. Nothing was changed. Bring back a majority of the nodes.");
        }

        return (new MapStore(directory).Load(static _ => { })?.Layout.Nodes.Length ?? membership.Members.Length) > 1
            ? (self, membership)
            : throw Refusal.Configuration($"'{directory.Location}' belongs to a cluster of one node, which has no majority to lose: start it. If it refuses to start, its message says what to do.");
    }

    private static string? OtherStoreOf(DataDirectory directory)
    {
        try
        {
            return StoreMark.HolderOf(directory) is { } holder and not StoreMark.Journal ? holder : null;
        }
        catch (LogDamagedException damage) when (damage.IsLoss)
        {
            // A journal does without the document; where there is none, opening it reports this damage.
            return null;
        }
    }

    private static WriteAheadLog OpenJournal(DataDirectory directory, NodeIdentity self, ClusterMembership membership, WriteAheadLogOptions options) =>
        WriteAheadLog.Open(directory, new StoreIdentity(membership.FoundedAs, self.Name, self.Incarnation), options, NullLogger.Instance);

    private static RecoveryPlan Study(DataDirectory directory, NodeIdentity self, ClusterMembership membership, WriteAheadLog journal, bool beginsLostAnew)
    {
        // Entries that the disk has lost could come back only from those that are given up.
        Dictionary<GroupId, RecoveredState> logs = JournalReplay.Run(journal, static (_, damage) => throw damage).Groups;
        SnapshotFiles snapshots = SnapshotFiles.Open(directory);
        SnapshotCheck.Run(snapshots, logs);
        return RecoveryPlan.Make(
            new SurvivingNode(self, membership, logs, (group, log) => ReadDirectory(self, snapshots, group, log), group => ApplyMarks.IsRefuted(directory, group)), beginsLostAnew);
    }

    /// <summary>The rings that the log of the directory's group comes to, by the code that runs it in a node.</summary>
    private static DirectoryMachine? ReadDirectory(NodeIdentity self, SnapshotFiles snapshots, GroupDescription group, RecoveredState log)
    {
        var machine = new MachineType<DirectoryMachine>();
        RestoredState? state = SnapshotRecovery.Load(snapshots, group.Group, log.Snapshot, machine);
        RingCore core = new LogCore(group, machine, new Holder(self.Incarnation, self.Boot), log, new GroupOptions(), GroupStart.Clean, state).Own;
        core.Log.Start(default, new GroupOutputs());
        return core.Log.Loop.StalledReason is { } stalled ? throw new GroupHaltedException(core.AppliedRing.Applied + 1, stalled)
            : core.AppliedRing.States.Find("") as DirectoryMachine;
    }

    private static async Task AppendAsync(WriteAheadLog journal, ImmutableArray<LogRecord> records)
    {
        if (records.IsEmpty)
        {
            return;
        }

        Exception? failure = null;
        LogPosition last = default;
        try
        {
            journal.Start(static _ => { }, error => failure = error);
            last = journal.Append(records.AsSpan());
        }
        finally
        {
            // Writes what is queued, and waits for it.
            await journal.DisposeAsync().ConfigureAwait(false);
        }

        if (journal.SyncedUpTo != last)
        {
            throw new IOException($"The journal could not be written: {failure?.Message}", failure);
        }
    }

    private static RecoveryReport Report(DataDirectory directory, NodeIdentity self, ClusterMembership membership, RecoveryPlan plan, Guid? begun) => new()
    {
        Directory = directory.Location,
        Node = self.Name,
        Cluster = membership.ClusterName,
        ClusterId = membership.ClusterId,
        NextClusterId = begun,
        IsNeeded = begun is not null || !plan.Records.IsEmpty,
        Groups = plan.Groups,
        Lost = plan.Lost,
    };

    private static bool IsDamage(Exception error) => error is LogDamagedException or LogReplayException or GroupHaltedException or InvalidFrameException;

    private static DikeStorageException Damaged(string path, Exception error) => Refusal.Storage(
        $"The data in '{path}' cannot go on as they are: {error.Message} 'dike log verify {path}' names the damage. If another node is left, use its directory.", error);
}
