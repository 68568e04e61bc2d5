namespace Dike.Node;

/// <summary>Settings with which a node runs, but which put its cluster at risk.</summary>
internal static class DeploymentRisks
{
    /// <summary>The warnings for the node's status.</summary>
    public static IEnumerable<string> Warnings(DikeNodeOptions options)
    {
        if (SecurityCheck.OpenPortWarning(options) is { } openPort)
        {
            yield return openPort;
        }
    }
}
