using System.Net;

namespace Dike.Cli.Dev;

/// <summary>What every node of a local cluster runs, and where the first one listens.</summary>
internal sealed record DevOptions(string Project, string Configuration, string[] Arguments, IPAddress Host, int Port, int HttpPort)
{
    /// <summary>How long a deploy waits for a node that makes no progress.</summary>
    public required TimeSpan DeployTimeout { get; init; }

    /// <summary>The tool's secret, if it has one. The nodes get it too, or the tool could not reach them.</summary>
    internal string? Secret { get; init; }

    /// <summary>Makes the options with which a deploy asks the nodes, from the timeout of one request.</summary>
    public required Func<TimeSpan, DikeClientOptions> Client { get; init; }
}
