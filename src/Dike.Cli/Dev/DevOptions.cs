using System.Net;

namespace Dike.Cli.Dev;

/// <summary>What every node of a local cluster runs, and where the first one listens.</summary>
internal sealed record DevOptions(HostProgram Program, string[] Arguments, IPAddress Host, int Port, int HttpPort);
