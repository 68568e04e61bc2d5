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

    public List<EntryBatch> Batches { get; } = [];

    /// <summary>Runs a workload, and returns the logs of all its groups but the directory, shared logs and the children of splits.</summary>
    public static async Task<RecordedLog[]> OfAsync(Workload workload)
    {
        SortedDictionary<int, RecordedLog> logs = [];
        workload.OnDecided = Take;
        await workload.RunAsync();
        return [.. logs.Values.Where(log => log.Group != 0 && log.Batches.Count > 0)];

        void Take(GroupCore replica, EntryBatch batch)
        {
            if (replica.AppliedRing.Type is SharedLogType)
            {
                return;
            }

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

    /// <summary>The group's machine, without the node that ran it.</summary>
    public MachineType CreateType()
    {
        var own = (MachineType)Activator.CreateInstance(type.GetType())!;
        own.MostIndexedItems = type.MostIndexedItems;
        return own;
    }

    public AppliedRing CreateApplier(MachineType machine) => new(description, machine, self: default, founding: Founding);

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
