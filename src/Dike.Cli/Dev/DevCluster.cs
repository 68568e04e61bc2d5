using Dike.Node.Directory;

namespace Dike.Cli.Dev;

/// <summary>Runs the nodes of a local cluster, and the commands that the user types.</summary>
internal sealed class DevCluster(Terminal terminal, DevOptions options, string? keptData) : IAsyncDisposable
{
    public const string Help = "Type kill N, stop N, start N, add, list or quit.";

    private readonly TextWriter _log = TextWriter.Synchronized(terminal.Output);
    private readonly DirectoryInfo _data = keptData is null ? Directory.CreateTempSubdirectory("dike-dev-") : Directory.CreateDirectory(keptData);
    private readonly List<DevNode> _nodes = [];
    private int _founders;

    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(int count, TextReader input, CancellationToken cancellationToken)
    {
        Start(count);
        var interrupted = Task.Delay(Timeout.Infinite, cancellationToken);
        Task<string?>? line = Task.Run(input.ReadLine, CancellationToken.None);
        while (!cancellationToken.IsCancellationRequested)
        {
            Task[] exits = [.. _nodes.Where(node => node.IsRunning).Select(node => node.Exit)];
            if (exits.Length == 0 && !_nodes.Any(node => node.WasStopped))
            {
                await terminal.Error.WriteLineAsync("All nodes have exited. Their logs above say why.");
                return ExitCode.Failed;
            }

            if (await Task.WhenAny([interrupted, line ?? interrupted, .. exits]) == line)
            {
                string[]? words = (await line)?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
                if (words is ["quit" or "exit"])
                {
                    break;
                }

                // At the end of the input, as in a script's background job, the cluster runs until a signal.
                await ExecuteAsync(words ?? []);
                line = words is null ? null : Task.Run(input.ReadLine, CancellationToken.None);
            }
        }

        return ExitCode.Done;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.StopAsync(isPlanned: true)));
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
        var node = new DevNode(_nodes.Count, options, _data.FullName, _log);
        node.RequireFreePorts();
        _nodes.Add(node);
        return node;
    }

    private void Start(DevNode node)
    {
        if (!node.IsRunning)
        {
            // Bootstrap needs the same 1, 3 or 5 seeds on each. A later node joins through any node before it.
            node.Start(_nodes.Take(Math.Max(_founders, _nodes.IndexOf(node))));
        }

        _log.WriteLine($"{node}");
    }

    private async Task ExecuteAsync(string[] words)
    {
        DevNode? named = words is [_, string name] ? _nodes.Find(node => node.Name == name || $"{_nodes.IndexOf(node)}" == name) : null;
        try
        {
            switch (words)
            {
                case ["kill" or "stop", _] when named is not null:
                    await named.StopAsync(isPlanned: words[0] == "stop");
                    break;
                case ["start", _] when named is not null:
                    Start(named);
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
                    await _log.WriteLineAsync($"{Help} N is 0 to {_nodes.Count - 1}.");
                    break;
            }
        }
        catch (IOException error)
        {
            await _log.WriteLineAsync(error.Message);
        }
    }
}
