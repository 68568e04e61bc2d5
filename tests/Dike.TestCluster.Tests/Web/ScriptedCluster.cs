using System.Collections.Immutable;
using System.Reflection;

namespace Dike.TestCluster.Tests.Web;

/// <summary>
/// A client whose nodes a, b and c report what the test sets; a leads all groups. Anything but a status read fails, so the dashboard can only read.
/// </summary>
internal sealed class ScriptedCluster(string ring, int partitions) : IDikeClient
{
    private static readonly ImmutableArray<string> Names = ["a", "b", "c"];

    public int Polls { get; private set; }

    public Func<string, GroupStatus, GroupStatus> Replica { get; set; } = (_, replica) => replica;

    public Func<NodeStatus, NodeStatus> Node { get; set; } = node => node;

    public Func<PartitionPlacement, PartitionPlacement> Placement { get; set; } = placement => placement;

    public DikeRingSplit? Split { get; set; }

    public IDikeAdmin Admin => Stub.Of<IDikeAdmin>(
        new() { ["GetStatusAsync"] = NodesAsync, ["get_Cluster"] = () => Stub.Of<IDikeClusterAdmin>(new() { ["GetStatusAsync"] = LayoutAsync }) });

    private IEnumerable<PartitionPlacement> Groups => Enumerable.Range(0, partitions + 1).Select(group => Placement(new PartitionPlacement
    {
        Group = group,
        Ring = group == 0 ? "dike.directory" : ring,
        Partition = Math.Max(0, group - 1),
        Members = Names,
        Desired = Names,
        IsPlaced = true,
    }));

    public TClient Get<TClient>(ClientContract<TClient> contract, string key, DikeCallOptions? options = null)
        where TClient : class => throw new NotSupportedException();

    private Task<ClusterStatus> LayoutAsync() =>
        Task.FromResult(new ClusterStatus { Nodes = [], Directory = Groups.First(), Partitions = [.. Groups.Skip(1)], Split = Split });

    private Task<IReadOnlyList<NodeStatus>> NodesAsync()
    {
        Polls++;
        return Task.FromResult<IReadOnlyList<NodeStatus>>([.. Names.Select(StatusOf)]);
    }

    private NodeStatus StatusOf(string name)
    {
        GroupRole role = name == "a" ? GroupRole.Leader : GroupRole.Follower;
        IEnumerable<GroupStatus> replicas = Groups.Select(
            one => new GroupStatus(one.Group, one.Ring, one.Partition, "Synced", role, "a", Decided: 100, Applied: 100, Snapshot: 0, Problem: null));
        return Node(new NodeStatus(name, "") { Groups = [.. replicas.Select(replica => Replica(name, replica))] });
    }

#pragma warning disable CA1852 // DispatchProxy derives from it at run time.
    private class Stub : DispatchProxy
#pragma warning restore CA1852
    {
        private Dictionary<string, Func<object>> _methods = [];

        public static T Of<T>(Dictionary<string, Func<object>> methods)
            where T : class
        {
            T stub = Create<T, Stub>();
            ((Stub)(object)stub)._methods = methods;
            return stub;
        }

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) => _methods[targetMethod!.Name]();
    }
}
