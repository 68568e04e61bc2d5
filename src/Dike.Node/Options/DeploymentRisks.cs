namespace Dike.Node;

/// <summary>Settings with which a node runs, but which put its cluster at risk.</summary>
internal static class DeploymentRisks
{
    /// <summary>What a strict node refuses, and any other node logs.</summary>
    public static IEnumerable<SettingProblem> Problems(DikeNodeOptions options, bool hasHeapLimit)
    {
        if (options.Cluster is { HasEmptySeedsSetting: true, Seeds.Count: 0 })
        {
            yield return new(
                "Dike:Cluster:Seeds",
                "is empty, so a node without data bootstraps a cluster of its own: list the seeds, or remove the setting to run one node");
        }

        if (LacksHeapLimit(options, hasHeapLimit))
        {
            yield return new(
                "DOTNET_GCHeapHardLimit",
                "is not set, so the node counts on all memory of its host, and may be killed before it refuses growth: "
                + "set it, as 0x100000000 for 4 GiB, or limit the memory of the container or service");
        }
    }

    /// <summary>The warnings for the node's status.</summary>
    public static IEnumerable<string> Warnings(DikeNodeOptions options, bool hasHeapLimit)
    {
        if (options.Tls.AcceptsPlaintext && options.ListensBeyondLoopback)
        {
            string fix = options.Tls.IsEnabled ? "Dike:Tls:Mode to Required" : "Dike:Tls";
            yield return $"It accepts connections without TLS, so any process that reaches its port has full control of the cluster. Set {fix}.";
        }

        if (LacksHeapLimit(options, hasHeapLimit))
        {
            yield return "Its heap has no limit, so it may be killed before it refuses growth. "
                + "Set DOTNET_GCHeapHardLimit, or limit the memory of its container or service.";
        }
    }

    /// <summary>Tests and trials listen on loopback, and need no limit.</summary>
    private static bool LacksHeapLimit(DikeNodeOptions options, bool hasHeapLimit) =>
        !hasHeapLimit && !options.IsDevelopment && options.ListensBeyondLoopback;
}
