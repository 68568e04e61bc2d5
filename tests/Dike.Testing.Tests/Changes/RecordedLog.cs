using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Testing.Virtual;
using Dike.Testing.Workloads;

namespace Dike.Testing.Tests.Changes;

/// <summary>The decided log of one group of a simulated cluster, as far as a bare applier of the first build can apply it.</summary>
internal sealed class RecordedLog(GroupDescription description, MachineType type)
{
    private static readonly LogConfiguration Founding = new(ConfigurationId.First, [new Member(new ReplicaId(1), 1, "node-1", 5)]);

    public int Group => description.Group.Value;

    public bool IsShared => type is SharedLogType;

    public List<EntryBatch> Batches { get; } = [];

    /// <summary>Runs a workload, and returns the logs of all its groups but the directory and the children of splits.</summary>
    public static async Task<RecordedLog[]> OfAsync(Workload workload)
    {
        SortedDictionary<int, RecordedLog> logs = [];
        workload.OnDecided = Take;
        await workload.RunAsync();
        return [.. logs.Values.Where(log => log.Group != 0 && log.Batches.Count > 0)];

        void Take(RingCore replica, EntryBatch batch)
        {
            logs.TryAdd(replica.Description.Group.Value, new RecordedLog(replica.Description, replica.AppliedRing.Type));
            logs[replica.Description.Group.Value].Add(batch);
        }
    }

    /// <summary>Gives a machine a store for records. It is for one thread, so nothing is merged.</summary>
    public static MachineType OnDisk(MachineType machine)
    {
        var setup = new RecordStoreSetup(_ => new VirtualRecords()) { BatchBytes = 512 };
        machine.Disk = new RecordDisk(setup.Open(null!), setup, new IdleScheduler(), error => Assert.Fail(error.Message), 0);
        return machine;
    }

    /// <summary>The group's machine, or the machines of its shared log, without the node that ran them.</summary>
    /// <param name="isOnDisk">Whether they have a store for records.</param>
    /// <param name="build">Another build of one machine.</param>
    /// <param name="evictsNow">Decides when a key leaves the cache.</param>
    public MachineType CreateType(bool isOnDisk = false, MachineType? build = null, Func<bool>? evictsNow = null)
    {
        if (type is not SharedLogType recorded)
        {
            return isOnDisk ? OnDisk(Create(type)) : Create(type);
        }

        Dictionary<string, MachineType?> machines = [];
        SharedLogType? log = null;
        log = new SharedLogType(Find);
        return isOnDisk ? OnDisk(log) : log;

        MachineType? Find(string name)
        {
            if (!machines.TryGetValue(name, out MachineType? machine))
            {
                machines[name] = machine = recorded.Find(name) is { } found ? Create(found) : null;
                machine?.Disk = log!.Disk;
            }

            return machine;
        }

        MachineType Create(MachineType original)
        {
            MachineType own = build?.Contract.Name == original.Contract.Name ? build : (MachineType)Activator.CreateInstance(original.GetType())!;
            own.MostIndexedItems = original.MostIndexedItems;
            own.Cache.EvictsNow = evictsNow;
            return own;
        }
    }

    public AppliedRing CreateApplier(MachineType machine) => new AppliedLog(description, machine, self: default, founding: Founding).Own;

    private void Add(EntryBatch batch)
    {
        if (batch.First == (Batches.LastOrDefault()?.Last ?? Slot.None) + 1 && (batch.Released ?? batch.Lost) is null
            && (RevisionChange.In(batch) is not { } change
                || (change.Kind == RevisionChangeKind.Extend && BuildRevision.Of(CreateType()).Applies(change.To))))
        {
            Batches.Add(batch with { Payload = batch.Payload.ToArray() });
        }
    }

    private sealed class IdleScheduler : TaskScheduler
    {
        private readonly List<Task> _tasks = [];

        protected override IEnumerable<Task> GetScheduledTasks() => _tasks;

        protected override void QueueTask(Task task) => _tasks.Add(task);

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;
    }
}
