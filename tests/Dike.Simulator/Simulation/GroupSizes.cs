using Dike.Node.Groups;
using Dike.Node.Shards;
using Dike.Storage;

namespace Dike.Testing.Simulation;

/// <summary>
/// Brings groups to sizes that rings cannot be created with: the core takes any number of members, and what holds for 1, 3 and 5 alone would show with 2, 4, 6 and 7. The ring is
/// created with the next smaller size, and members are added through the groups' own leaders, before anything else happens.
/// </summary>
internal sealed class GroupSizes(SimulatedWorld world)
{
    private const long RetryUs = 500_000;

    private long _askedAt = -RetryUs;

    /// <summary>How many replicas the ring is created with.</summary>
    public int Founded => world.Plan.Replicas is var replicas && replicas >= 5 ? 5 : replicas >= 3 ? 3 : 1;

    /// <summary>Whether every group has as many voters as the plan says; asks for them otherwise.</summary>
    public bool AreReached()
    {
        bool areReached = world.Plan.Replicas == Founded || world.Rings.Logs.All(IsReached);
        if (!areReached && world.Now >= _askedAt + RetryUs)
        {
            _askedAt = world.Now;
            foreach (int group in world.Rings.Logs.Where(group => !IsReached(group) && world.Observer.LeaderOf(group) >= 0))
            {
                world.Nodes[world.Observer.LeaderOf(group)].Post(new GroupOrder(new GroupId(group), (core, _, _) => Ask(core)));
            }
        }

        return areReached;
    }

    private bool IsReached(int group) =>
        world.Observer.LeaderOf(group) is >= 0 and int leader && world.Nodes[leader].Shard.Groups.Find(group) is { } host
        && host.Core.Log.Members.Current.Length == world.Plan.Replicas && host.Core.Log.HasSettled;

    private void Ask(RingCore core)
    {
        if (core.Log.Members.Current.Length != world.Plan.Replicas && !core.Log.Members.Keeper.IsBusy)
        {
            List<MemberPlace> places = [.. core.Log.Members.Current.OrderByDescending(member => member.Priority)
                .Select(member => new MemberPlace(member.Node, member.Incarnation))];
            IEnumerable<SimulatedNode> others = world.Nodes.Where(node => places.All(place => place.Node != node.Name));
            core.Log.Members.Keeper.Want(
                [.. places, .. others.Take(world.Plan.Replicas - places.Count).Select(node => new MemberPlace(node.Name, node.Incarnation))]);
        }
    }
}
