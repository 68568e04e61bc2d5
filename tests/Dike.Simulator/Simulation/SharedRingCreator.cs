using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Network;
using Dike.Node.Planning;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Shards.Scaling;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>
/// Creates the rings of a plan that shares a log. The nodes of a plan run no controller, so this sends its commands to the directory's leader:
/// the first layout, and then one ring after the other. It ignores the answers, and looks at the directory instead.
/// </summary>
internal sealed class SharedRingCreator(SimulatedWorld world, Action onCreated) : IAnswerSink
{
    private const long LookEveryUs = 100_000;
    private const int TimeoutMs = 5_000;

    public void Advance()
    {
        if (world.Observer.LeaderOf(0) is >= 0 and int leader && IsDone(world.Nodes[leader]))
        {
            onCreated();
        }
        else
        {
            world.Time.In(LookEveryUs, Advance);
        }
    }

    /// <inheritdoc/>
    public void Answer(Frame answer)
    {
    }

    /// <summary>Whether the directory has all rings. Sends the next command otherwise.</summary>
    private bool IsDone(SimulatedNode leader)
    {
        RingCore core = leader.Shard.Groups.Directory!.Core;
        if (leader.Process!.Features.Active < FeatureLevels.Newest)
        {
            return false;
        }

        DirectoryMachine directory = core.AppliedRing.States.Find("") as DirectoryMachine ?? new();
        if (directory.Layout is null)
        {
            ClusterLayout first = NodeRules.Begin(directory, world.Membership, MoveDriver.MembersOf(core.Log.Members.Current), superseded: []);
            new DirectoryWriter((call, _) => leader.Post(call)).Update(directory.Version, first, static _ => { }, leader.Now());
            return false;
        }

        if (directory.Hosted.Length < world.Rings.Groups.Length)
        {
            string ring = world.Rings.RingOf(world.Rings.Groups[directory.Hosted.Length]);
            var request = new CreateRing(0, ring, "simulated", 1, world.Sizes.Founded, TimeoutMs);
            var id = new CommandId(leader.Clock.UtcTicks, world.Random.NextUInt64(), 1);
            leader.Post(RingRequests.MakeCall(this, request, world.Membership, leader.Peers.Roster.Current, id, log: SharedLogType.WireName));
            return false;
        }

        IEnumerable<HostedGroup> expected = world.Rings.Groups.Select(group => new HostedGroup(group, world.Rings.LogOf(group)));
        Invariant.Require(directory.Hosted.SequenceEqual(expected), $"the directory has {string.Join(", ", directory.Hosted)}");
        return true;
    }
}
