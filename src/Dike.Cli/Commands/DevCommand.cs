using System.CommandLine;
using System.Net;
using Dike.Cli.Dev;
using Dike.Node.Directory;
using Dike.Settings;

namespace Dike.Cli.Commands;

/// <summary><c>dev</c>: its options and help. The work is <see cref="DevCluster"/>.</summary>
internal sealed class DevCommand : ICliVerb
{
    private const int MaxPort = IPEndPoint.MaxPort - ClusterLayout.MaxNodes;

    public DevCommand(Terminal terminal)
    {
        Option<string> project = Text("--project", "PATH", "The host's project file, its directory, or a built .dll.", ".");
        Option<string> configuration = Text("--configuration", "NAME", "The build configuration.", "Debug");
        Option<string> host = Text("--host", "IP", "The loopback address of all nodes.", "127.0.0.1");
        Option<int> nodes = Number("--nodes", "How many nodes to start.", 3, ClusterLayout.MaxNodes);
        Option<int> port = Number("--port", "The first node's Dike port. The others count up.", AddressSetting.DefaultPort, MaxPort);
        Option<int> httpPort = Number("--http-port", "The same for HTTP, if the host is a web app.", 5100, MaxPort);
        Option<int> patience = Number("--deploy-seconds", "How long 'deploy' waits without progress before it rolls back.", 60, 3600);
        var data = new Option<string>("--data") { HelpName = "DIR", Description = "Keeps the data here. By default it is deleted at the end." };
        var arguments = new Argument<string[]>("ARGUMENT") { Description = "After '--': arguments for the host." };
        Command = new Command("dev", $"Runs your host as a local cluster with merged logs. {DevCluster.Help}")
        {
            project, nodes, data, port, httpPort, host, configuration, patience, arguments,
        };
        ConnectionOptions.AddTls(Command);
        Command.SetAction((parsed, cancellationToken) => ClusterVerb.ReportAsync(terminal, async () =>
        {
            UnknownOptions.Refuse(parsed);
            if (!IPAddress.TryParse(parsed.GetValue(host), out IPAddress? address) || !IPAddress.IsLoopback(address))
            {
                throw new UsageException("--host takes a loopback address, such as 127.0.0.1, because the cluster has no access control.");
            }

            if (Math.Abs(parsed.GetValue(port) - parsed.GetValue(httpPort)) < ClusterLayout.MaxNodes)
            {
                throw new UsageException($"Keep --port and --http-port at least {ClusterLayout.MaxNodes} apart, because both count up.");
            }

            string? kept = parsed.GetValue(data) is "" ? throw new UsageException("--data is empty. Name a directory.") : parsed.GetValue(data);
            var options = new DevOptions(
                parsed.GetRequiredValue(project), parsed.GetRequiredValue(configuration), parsed.GetValue(arguments) ?? [],
                address, parsed.GetValue(port), parsed.GetValue(httpPort))
            {
                DeployTimeout = TimeSpan.FromSeconds(parsed.GetValue(patience)),
                Secret = SecretSource.Read(parsed, Environment.GetEnvironmentVariable),
                Client = timeout => ConnectionOptions.ClientOptions(parsed, timeout),
            };
            await using var cluster = new DevCluster(terminal, options, kept);
            return await cluster.RunAsync(parsed.GetValue(nodes), new StreamReader(Console.OpenStandardInput()), cancellationToken);
        }));
    }

    public Command Command { get; }

    private static Option<string> Text(string name, string value, string description, string initial) =>
        new(name) { HelpName = value, Description = description, DefaultValueFactory = _ => initial };

    private static Option<int> Number(string name, string description, int initial, int max)
    {
        var option = new Option<int>(name) { HelpName = "N", Description = description, DefaultValueFactory = _ => initial };
        OptionNumbers.Require(option, 1, max);
        return option;
    }
}
