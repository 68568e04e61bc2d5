using System.Globalization;

namespace Dike.Cli.Status;

/// <summary>What an operator can do about each finding.</summary>
internal static class Remedies
{
    public const string FullDisk = "Free some space, and it resumes.";

    public const string Learner = "Wait for that before you stop another node.";

    public const string MissingReplica = "A group with a quorum replaces it by itself. If the node was removed, start another.";

    public const string TooFewMembers = "If that lasts, 'dike rebalance status' says why.";

    public static string Explain(string shortage) => shortage == NodeStatus.DamagedStore ? shortage : $"{shortage.TrimEnd('.')}. {FullDisk}";

    public static string Halted(GroupStatus replica, string node) => string.Create(
        CultureInfo.InvariantCulture,
        $"Start a build that can run it, or copy it again with 'dike reseed {replica.Ring} {replica.Partition} {node}'.");

    public static string NoQuorum(PartitionPlacement group) => "Start the others, or remove what halted them. If they are lost for good, "
        + (group.Members.Length == 1 ? "restore a backup."
            : group.Group == 0 ? "see 'dike recover'."
            : string.Create(CultureInfo.InvariantCulture, $"run 'dike recover-partition {group.Ring} {group.Partition}'."));

    public static string NoLeader(GroupStatus replica) => replica.Durability == "Synced"
        ? "If that lasts, start its members, and check their clocks and disks and the network between them."
        : "After a crash it waits for all members. Start them, or see 'dike go-on'.";
}
