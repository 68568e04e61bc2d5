using Dike.Node.Directory;

namespace Dike.Cli.Dev;

/// <summary>Runs the nodes of a local cluster, and the commands that the user types.</summary>
internal sealed class DevCluster(Terminal terminal, DevOptions options, string? keptData) : IAsyncDisposable
{
    public const string Help = "Type deploy, kill N, stop N, start N, add, list or quit.";

    private readonly TextWriter _log = TextWriter.Synchronized(terminal.Output);
    private readonly DirectoryInfo _data = keptData is null ? Directory.CreateTempSubdirectory("dike-dev-") : Directory.CreateDirectory(keptData);
    private readonly List<DevNode> _nodes = [];
    private DevBuild? _build;
    private int _founders;
    private bool _hasDeployed;

    private BuildCopies Builds => field ??= new BuildCopies(options, _data.FullName, _log);

    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(int count, TextReader input, CancellationToken cancellationToken)
    {
        _build = await Builds.BuildAsync(null, cancellationToken);
        Start(count);
        var typed = new TypedCommands(input);
        var interrupted = Task.Delay(Timeout.Infinite, cancellationToken);
        Task<string[]?>? line = typed.ReadAsync();
        while (!cancellationToken.IsCancellationRequested)
        {
            Task[] exits = [.. _nodes.Where(node => node.IsRunning).Select(node => node.Exit)];
            if (exits.Length == 0 && !_nodes.Any(node => node.WasStopped))
            {
                await terminal.Error.WriteLineAsync("All nodes have exited. Their logs above say why.");

                // Ending would delete the data, which the next deploy can still use.
                if (!_hasDeployed || line is null)
                {
                    return ExitCode.Failed;
                }
            }

            if (await Task.WhenAny([interrupted, line ?? interrupted, .. exits]) == line)
            {
                string[]? words = await line;
                if (TypedCommands.IsQuit(words))
                {
                    break;
                }

                // At the end of the input, as in a script's background job, the cluster runs until a signal.
                await (words is ["deploy"] ? DeployAsync(Task.WhenAny(interrupted, typed.Quit)) : ExecuteAsync(words ?? []));
                line = words is null ? null : typed.ReadAsync();
            }
        }

        return ExitCode.Done;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.StopAsync(isPlanned: true)));
        Builds.Dispose();
        if (keptData is null)
        {
            _data.Delete(recursive: true);
        }
    }

    private void Start(int count)
    {
        // Kept data may hold nodes that an earlier run added. Their groups need them.
        int last = Enumerable.Range(0, ClusterLayout.MaxNodes)
            .Last(number => number < count || Directory.Exists(Path.Combine(_data.FullName, DevNode.NameOf(number))));
        while (_nodes.Count <= last)
        {
            Add();
        }

        _founders = _nodes.Count switch { >= 5 => 5, >= 3 => 3, _ => 1 };
        _nodes.ForEach(Start);
        _log.WriteLine($"The data is in {_data.FullName}{(keptData is null ? " until you quit" : "")}. {Help}");
    }

    private DevNode Add()
    {
        // Bootstrap needs the same 1, 3 or 5 seeds on each. A later node joins through any node before it.
        int number = _nodes.Count;
        IEnumerable<DevNode> seeds = _nodes.Where((_, index) => index < Math.Max(_founders, number));
        var node = new DevNode(number, options, _data.FullName, _log) { Build = _build!, Seeds = seeds };
        node.RequireFreePorts();
        _nodes.Add(node);
        return node;
    }

    private void Start(DevNode node)
    {
        if (!node.IsRunning)
        {
            node.Start();
        }

        _log.WriteLine($"{node}");
    }

    private async Task DeployAsync(Task interrupted)
    {
        _hasDeployed = true;
        using var stop = new CancellationTokenSource();
        Task<DevBuild> deploy = new DevDeploy(_nodes, options, Say, stop.Token).RunAsync(Builds, _build!);
        if (await Task.WhenAny(deploy, interrupted) != deploy)
        {
            await stop.CancelAsync();
        }

        try
        {
            _build = await deploy;
            Builds.DeleteAllBut([_build, .. _nodes.Select(node => node.Build)]);
        }
        catch (OperationCanceledException)
        {
            Say("Interrupted.");
        }
#pragma warning disable CA1031 // No failure of a deploy may end the cluster, which would delete its data.
        catch (Exception error)
#pragma warning restore CA1031
        {
            Say($"Failed: {(error is IOException or UnauthorizedAccessException or UsageException or DikeException ? error.Message : error)}");
        }

        void Say(string text) => _log.WriteLine(string.Join('\n', text.Split('\n').Select(line => $"deploy > {line}")));
    }

    private async Task ExecuteAsync(string[] words)
    {
        List<DevNode> named = words is [_, string name]
            ? _nodes.FindAll(node => name == "all" || node.Name == name || $"{_nodes.IndexOf(node)}" == name)
            : [];
        try
        {
            switch (words)
            {
                case ["kill" or "stop", _] when named.Count > 0:
                    await Task.WhenAll(named.Select(node => node.StopAsync(isPlanned: words[0] == "stop")));
                    break;
                case ["start", _] when named.Count > 0:
                    named.ForEach(Start);
                    break;
                case ["add"] when _nodes.Count == ClusterLayout.MaxNodes:
                    await _log.WriteLineAsync($"A cluster has at most {ClusterLayout.MaxNodes} nodes.");
                    break;
                case ["add"]:
                    Start(Add());
                    break;
                case ["list"]:
                    await _log.WriteLineAsync(string.Join('\n', _nodes));
                    break;
                case not []:
                    await _log.WriteLineAsync($"{Help} N is 0 to {_nodes.Count - 1}, or all.");
                    break;
            }
        }
        catch (IOException error)
        {
            await _log.WriteLineAsync(error.Message);
        }
    }
}
