namespace Dike.Wire;

/// <summary>The reasons for refusing a connection whose ends have no protocol in common. Each says which end to upgrade, and how.</summary>
internal static class ProtocolRefusal
{
    private const string TooOld = "runs Dike 0.4 or earlier";
    private const string LacksFloor = "runs Dike 0.5, which this release cannot work with";

    private const string StopCluster = "Stop all nodes, copy their data directories, and start them all with the new Dike";
    private const string UpgradeCluster = StopCluster + ". Or first upgrade them one by one to 0.5, and then to 0.6";
    private const string UpgradeNodes = "Upgrade the nodes to 0.6 or later. Until then, use a client or tool of their release";

    /// <summary>Why <paramref name="node"/> refuses the sender of <paramref name="hello"/>, or null if they have a protocol in common.</summary>
    public static string? Of(Hello hello, string node)
    {
        if (Protocols.Choose(hello) is not null)
        {
            return null;
        }

        if (hello.Protocol > Protocols.Newest)
        {
            return $"{NotSpoken(hello.Protocol)}; node '{node}' speaks protocol {Protocols.Oldest} to {Protocols.Newest}";
        }

        string needs = $"{TooOld} (protocol {hello.Extensions.Protocol}), and node '{node}' needs protocol {Protocols.Oldest}";
        return hello.Role == ConnectionRole.Client
            ? $"the client {needs}. Upgrade the client's Dike packages, or the tool 'dike', to the release of the nodes"
            : $"node '{hello.NodeName}' {needs}. {UpgradeCluster}";
    }

    /// <summary>Adds the remedy to the refusal of a node that is too old, which names only protocols. Other reasons stay as they are.</summary>
    /// <param name="reason">What the node has answered to this build's <see cref="Hello"/>.</param>
    /// <param name="isClient">Whether a client has sent that, and not a node.</param>
    public static string Explain(string reason, bool isClient)
    {
        if (!reason.StartsWith(NotSpoken(Protocols.Oldest), StringComparison.Ordinal))
        {
            return reason;
        }

        string remedy = isClient ? UpgradeNodes : UpgradeCluster;
        return $"{reason}, so it {TooOld}. {remedy}";
    }

    /// <summary>Why a node refuses a peer that speaks its protocol, but whose build is below <see cref="FeatureLevels.Floor"/>.</summary>
    public static string OfOldPeer(string node, int level) => $"{BelowFloor(node, level)}. {StopCluster}. Or first upgrade them one by one to 0.6";

    /// <summary>Why a client refuses such a node.</summary>
    public static string OfOldNode(string node, int level) => $"{BelowFloor(node, level)}. {UpgradeNodes}";

    /// <summary>Whether a reason is about an end that is too old. It then has its own remedy.</summary>
    public static bool NamesUpgrade(string? reason) =>
        reason is not null && (reason.Contains(TooOld, StringComparison.Ordinal) || reason.Contains(LacksFloor, StringComparison.Ordinal));

    private static string BelowFloor(string node, int level) => $"node '{node}' supports only level {level}, so it {LacksFloor}";

    /// <summary>Every release begins its refusal of a newer protocol with these words, so they are part of the protocol.</summary>
    private static string NotSpoken(ushort protocol) => $"protocol {protocol} is not spoken here";
}
