using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Node.Recovery;

/// <summary>
/// What may be lost with the other replicas of a group, as far as one replica's log can tell. It says the same for groups in the same situation, so that thousands of them make a short report.
/// </summary>
internal static class LossText
{
    /// <param name="log">What is left.</param>
    /// <param name="self">The replica's id.</param>
    /// <param name="members">The members of the latest configuration that it knows.</param>
    /// <param name="isRefuted">Whether it was found to differ from the majority.</param>
    public static string Of(RecoveredState log, ReplicaId self, ImmutableArray<Member> members, bool isRefuted)
    {
        string text = log switch
        {
            { HasLeft: true } => "Everything that was decided since this replica left the group.",
            { IsVoter: false } when members.Any(member => member.Id == self) => "Everything behind its last slot: this replica had given up its vote, because its disk was damaged or an older copy.",
            { IsVoter: false } => "Everything behind its last slot: this replica was still being brought up to date and had never voted.",
            _ when members.Length == 1 => "Nothing: this replica was the only member.",
            _ when log.Accepted.Owner == self => "Only what was decided behind its last slot; it led the group then.",
            _ => $"What was decided behind its last slot, or in the place of its undecided end, answered commands included; it followed {NameOf(log.Accepted.Owner, members)} then.",
        };
        text += log.IsInDoubt ? " Also the end of its own log: it did not wait for its disk (durability Buffered or Memory), and did not end as planned." : "";
        return text + (isRefuted ? " Its state was found to differ from that of the majority: it stays stopped as long as its file 'diverged-…' is there." : "");
    }

    private static string NameOf(ReplicaId leader, ImmutableArray<Member> members)
    {
        Member found = members.FirstOrDefault(member => member.Id == leader);
        return found.Id == ReplicaId.None ? "nobody" : $"'{found.Node}'";
    }
}
