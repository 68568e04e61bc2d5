using System.Collections.Immutable;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// Who belongs to a group now, as its own log says it, and who is about to: what the group's surroundings need to reach its replicas. Until the replica has
/// learned anything, what it was opened with. Owned by the <see cref="LogCore"/>.
/// </summary>
internal sealed class GroupMembers(Replica replica, GroupDescription description)
{
    public MemberKeeper Keeper { get; } = new(replica, description.Here);

    /// <summary>The members of the configuration this replica is in, or knows as a learner.</summary>
    public ImmutableArray<Member> Current => replica.Members;

    public ConfigurationId Configuration => replica.Configuration;

    public ReplicaRole Role => replica.Role;

    /// <summary>Whether the present configuration is about to end.</summary>
    public bool IsChanging => replica.IsChangingMembers;

    /// <summary>This node's replica. Its id changes when a replica that left is invited again.</summary>
    public Member Here => replica.Self;

    /// <summary>One tick has passed: as leader, does the next step towards the members that are wanted.</summary>
    public void Tick(GroupOutputs outputs) => Keeper.Tick(
        newcomer => outputs.GroupSends.Add((newcomer.Id, new Invite(newcomer, replica.Configuration, replica.Members))), outputs.Paxos);

    /// <summary>Tells the other members what the log came to at the checkpoints that this replica has passed.</summary>
    public void Report(GroupOutputs outputs)
    {
        foreach (Checkpoint checkpoint in outputs.Checkpoints)
        {
            var report = new HashReport(checkpoint, IsQuestion: false);
            foreach (Member member in replica.Members)
            {
                if (member.Id != Here.Id)
                {
                    outputs.GroupSends.Add((member.Id, report));
                }
            }
        }

        outputs.Checkpoints.Clear();
    }

    /// <summary>
    /// A leader invites this replica. One that learns, or has left, takes the new id: it may come in only under one that was never used. One that votes is a member already, or
    /// believes so, because it missed the end of its configuration: then it asks for that first, and the next invitation finds it as one that has left.
    /// </summary>
    public void OnInvite(ReplicaId from, Invite invite, Effects effects)
    {
        if (replica.Role == ReplicaRole.Voter)
        {
            if (invite.Configuration.CompareTo(replica.Configuration) > 0)
            {
                replica.Receive(from, new Superseded(invite.Configuration, replica.Configuration), effects);
            }
        }
        else if (invite.Here.Node == Here.Node && invite.Here.Incarnation == Here.Incarnation)
        {
            replica.Admit(invite.Here.Id, effects);
        }
    }

    /// <summary>Whether a replica is a member of the present configuration.</summary>
    public bool IsMember(ReplicaId id)
    {
        foreach (Member member in replica.Members)
        {
            if (member.Id == id)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The node of a member or of an invited newcomer, or null: a replica of another configuration.</summary>
    public string? NodeOf(ReplicaId id)
    {
        foreach (Member member in replica.Members)
        {
            if (member.Id == id)
            {
                return member.Node;
            }
        }

        return Keeper.NodeOf(id);
    }
}
