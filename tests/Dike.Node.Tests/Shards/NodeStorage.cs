using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

/// <summary>Marks and snapshots of a node in memory. The mark of one group is not reported as durable until the test says so.</summary>
internal sealed class NodeStorage : IMarkStore, ISnapshotRunner
{
    private readonly SortedDictionary<int, ApplyMark> _marks = [];
    private readonly MemorySnapshotStore _snapshots = new();
    private ApplyMark _held;

    public Action<ShardInput> Post { get; set; } = input => Assert.Fail($"{input} before the first start has ended");

    public bool IsUnclean { get; set; }

    public GroupId? Held { get; set; }

    /// <summary>The group of each mark that was opened, in order.</summary>
    public List<GroupId> Marked { get; } = [];

    public GroupStart Read(GroupId group) => new(IsUnclean, _marks.GetValueOrDefault(group.Value));

    public void Save(GroupId group, ApplyMark mark)
    {
        _marks[group.Value] = mark;
        if (mark != ApplyMark.None)
        {
            Marked.Add(group);
        }

        if (group == Held)
        {
            _held = mark;
        }
        else if (mark != ApplyMark.None)
        {
            Post(new MarkSaved(group, mark));
        }
    }

    public void SaveRefutation(GroupId group, string evidence) => Assert.Fail($"group {group} is refuted: {evidence}");

    public void Release()
    {
        Post(new MarkSaved(Held!.Value, _held));
        Held = null;
    }

    public RestoredState? Load(GroupId group, SnapshotInfo? snapshot, MachineType machine) => SnapshotRecovery.Load(_snapshots, group, snapshot, machine);

    public void Run(GroupId group, SnapshotRequest request)
    {
        if (request.Run(group, _snapshots) is { } answer)
        {
            Post(new SnapshotAnswered(group, answer));
        }
    }
}
