using System.Diagnostics;
using Dike.Benchmarks.Killing;
using Dike.Cli.Commands;
using Dike.Wire;

namespace Dike.Benchmarks.Deploys;

/// <summary>Wallet processes that are deployed as an operator would, by <c>dike status</c>. The end-to-end tests use it too.</summary>
internal sealed class WalletCluster(CancellationToken cancellationToken) : IAsyncDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("dike-deploy-");
    private string[] _addresses = [];
    private string[] _shared = [];

    public WalletNode[] Nodes { get; private set; } = [];

    public string FirstBuild { get; set; } = nameof(Wallet);

    /// <summary>Further settings of each node, by its number.</summary>
    public Func<int, string[]> SettingsOf { get; set; } = _ => [];

    /// <summary>Each node's heap limit in bytes, or 0 for none.</summary>
    public long HeapLimit { get; set; }

    /// <summary>How long it waits for a status.</summary>
    public TimeSpan Patience { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>A client of the first build, which stays connected through all deploys.</summary>
    public DikeClient Client { get; private set; } = null!;

    /// <summary>Starts the first build on nodes named n0, n1 and so on.</summary>
    public async Task StartAsync(string[] addresses, int partitions, DikeClientOptions client)
    {
        _addresses = addresses;
        _shared =
        [
            "environment=Production", "hostBuilder:reloadConfigOnChange=false", "Logging:LogLevel:Microsoft=Warning",
            "Logging:Console:FormatterName=simple", "Logging:Console:FormatterOptions:SingleLine=true",
            "Logging:Console:FormatterOptions:TimestampFormat=mm:ss.fff ", "Dike:Client:Timeout=30s",
            $"Dike:Cluster:Seeds={string.Join(',', addresses)}", $"Dike:StateMachines:Wallet:Partitions={partitions}",
        ];
        Array.ForEach(addresses, address => Add(address).Start(FirstBuild));
        await UntilStatusAsync(ExitCode.Done, $"is at feature level {FeatureLevels.Newest}.");
        await UntilStatusAsync(ExitCode.Done, "Wallet");
        Client = await DikeClient.ConnectAsync(addresses, client, cancellationToken);
    }

    /// <summary>Adds a node, which the caller starts.</summary>
    public WalletNode Add(string address)
    {
        string name = $"n{Nodes.Length}", data = Path.Combine(_directory.FullName, name);
        string[] own = [$"Dike:Node:Name={name}", $"Dike:Node:Listen={address}", $"Dike:Node:DataDirectory={data}"];
        Nodes = [.. Nodes, new WalletNode([.. _shared, .. own, .. SettingsOf(Nodes.Length)], cancellationToken) { HeapLimit = HeapLimit }];
        return Nodes[^1];
    }

    /// <summary>Stores incompressible receipts, and saves a snapshot.</summary>
    public async Task FillAsync(int keys, int bytes)
    {
        var callers = new ParallelOptions { MaxDegreeOfParallelism = 128, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, keys, callers, async (key, token) =>
        {
            byte[] receipt = new byte[bytes];
            new Random(key).NextBytes(receipt);
            await Client.Wallet($"filled-{key}").AttachAsync(receipt, token);
        });
        await Client.Admin.Cluster.SnapshotAsync(cancellationToken: cancellationToken);
    }

    /// <summary>Replaces nodes one by one, and returns the last status.</summary>
    public async Task<string> RollAsync(string build, params int[] nodes)
    {
        string status = "";
        foreach (int node in nodes)
        {
            await Nodes[node].StopAsync();
            Nodes[node].Start(build);
            status = await UntilStatusAsync(ExitCode.Done);
        }

        return status;
    }

    public async Task<string> UntilStatusAsync(int exitCode, string words = "")
    {
        for (long start = Stopwatch.GetTimestamp(); ; await KilledCluster.PassAsync(100, cancellationToken))
        {
            (int code, string output) = await ToolAsync("status");
            if (code == exitCode && output.Contains(words, StringComparison.Ordinal))
            {
                return output;
            }

            WalletNode? ended = Array.Find(Nodes, node => node.HasExited);
            if (ended is not null || Stopwatch.GetElapsedTime(start) > Patience)
            {
                throw new BenchmarkException($"'dike status' did not exit with {exitCode} and say '{words}': {output}{ended?.Log}");
            }
        }
    }

    /// <summary>Runs <c>dike</c> in this process, where polling takes little CPU time from the nodes.</summary>
    public async Task<(int Code, string Output)> ToolAsync(params string[] arguments)
    {
        await using var output = new StringWriter();
        var terminal = new Cli.Terminal(output, output, isOutputSeen: false, isErrorSeen: false);
        var tool = new Cli.CommandLine(terminal, [new StatusCommand(terminal), new BackupCommand(terminal), .. new ClusterCommands(terminal).Verbs]);
        return (await tool.RunAsync([.. arguments, "--node", string.Join(',', _addresses)], cancellationToken), output.ToString());
    }

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(Nodes, node => node.Dispose());
        await (Client?.DisposeAsync() ?? ValueTask.CompletedTask);
        _directory.Delete(recursive: true);
    }
}
