namespace Dike.Node;

/// <summary>Settings with which a node runs, but which put its cluster at risk.</summary>
internal static class DeploymentRisks
{
    /// <summary>The warnings for the node's status.</summary>
    public static IEnumerable<string> Warnings(DikeNodeOptions options)
    {
        if (options.Tls.AcceptsPlaintext && options.ListensBeyondLoopback)
        {
            string fix = options.Tls.IsEnabled ? "Dike:Tls:Mode to Required" : "Dike:Tls";
            yield return $"It accepts connections without TLS, so any process that reaches its port has full control of the cluster. Set {fix}.";
        }
    }
}
