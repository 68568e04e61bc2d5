using Dike.Cli.Contracts;

namespace Dike.Cli.Dev;

/// <summary>One <c>deploy</c>: builds the host, restarts the nodes in turn, and restores the previous build if one of them fails.</summary>
internal sealed class DevDeploy(IReadOnlyList<DevNode> all, DevOptions options, Action<string> say, CancellationToken cancellationToken)
{
    private readonly DeployMonitor _monitor = new(all, options, say, cancellationToken);

    /// <summary>The nodes that were restarted last.</summary>
    private DevNode[] _turn = [];

    private IEnumerable<DevNode> Nodes => all.Where(node => !node.IsRemoved);

    /// <returns>The last build that all nodes have run.</returns>
    public async Task<DevBuild> RunAsync(BuildCopies builds, DevBuild current)
    {
        say(Path.GetExtension(options.Project) == ".dll" ? "Copying the build." : "Building.");
        DevBuild next = await builds.BuildAsync(current, cancellationToken);
        if (Nodes.All(node => node.Build == next))
        {
            say($"Done: nothing has changed since {current}.{(Nodes.All(node => node.IsRunning) ? "" : " Type 'start all' for the stopped nodes.")}");
            return current;
        }

        foreach (string line in BuildChanges.Between(current.Folder, next.Folder).DefaultIfEmpty("No machine has changed."))
        {
            say(line);
        }

        if (await PrepareAsync() is { } obstacle)
        {
            say(obstacle);
            say("Failed: the cluster is not ready, so nothing was deployed. To deploy anyway, type 'stop all' and then 'deploy'.");
            return current;
        }

        if (await RollAsync(next) is not { } failure)
        {
            say($"Done: all nodes run {next}.");
            return next;
        }

        say($"Rolling back, because {next} has failed.");
        string? stuck = await RollBackAsync(current, next);

        // The cause comes last, or the logs of the restarts would push it off the screen.
        say($"Cause: {failure}");
        if (stuck is null)
        {
            say($"Failed: all nodes run build {current.Number} again, with their data. Fix the cause and type 'deploy'.");
            return current;
        }

        say($"The rollback has stopped too. {stuck}");
        say($"Failed: {string.Join(", ", Nodes.Select(StateOf))}. The data is kept. Fix the cause and type 'deploy'.");
        return current;
    }

    private static string StateOf(DevNode node) => node.IsRunning ? $"{node.Name} runs {node.Build}" : $"{node.Name} is down";

    private static string NamesOf(DevNode[] nodes) => string.Join(", ", nodes.Select(node => node.Name));

    /// <returns>Why the deploy cannot begin, or null.</returns>
    private async Task<string?> PrepareAsync()
    {
        if (!Nodes.Any(node => node.IsRunning))
        {
            return null;
        }

        foreach (DevNode node in Nodes.Where(node => !node.IsRunning))
        {
            say($"Starting {node.Name} on {node.Build} first, so that the cluster keeps its quorum.");
            node.Start();
        }

        return await _monitor.WaitForClusterAsync();
    }

    /// <returns>Why a node cannot run the build, or null.</returns>
    private async Task<string?> RollAsync(DevBuild target)
    {
        // After an unfinished deploy, nodes with the older build only vote. They go first, because the others cannot be spared yet.
        List<DevNode> pending =
        [
            .. Nodes.Where(node => node.Build.Number != target.Number || node.Build.UsesCopiedSettings || !node.IsRunning)
                .OrderBy(node => node.Build.Number),
        ];
        while (pending.Count > 0)
        {
            // Nodes that are down go first and together, because one alone may have no quorum.
            _turn = [.. pending.Where(node => !node.IsRunning).DefaultIfEmpty(pending[0])];
            pending.RemoveAll(_turn.Contains);
            await RestartAsync(target);
            if (await _monitor.WaitForTurnAsync(_turn, pending) is { } failure)
            {
                return failure;
            }
        }

        return null;
    }

    /// <returns>Why a node cannot run the previous build, or null.</returns>
    private async Task<string?> RollBackAsync(DevBuild previous, DevBuild failed)
    {
        await StopAsync();
        DevNode[] working = [.. Nodes.Where(node => node.IsRunning && node.Build == failed)];
        string? failure = await RollAsync(previous);
        if (failure is not null && previous.HaveSettingsChanged())
        {
            // All builds read the project's settings, so a mistake in them also stops the previous build.
            await StopAsync();
            failure = await RollAsync(previous with { UsesCopiedSettings = true });
        }

        if (failure is not null && _turn.All(working.Contains))
        {
            // Partitions that have switched may need the new build.
            await RestartAsync(failed);
        }

        return failure;
    }

    private Task StopAsync() => Task.WhenAll(_turn.Select(node => node.StopAsync(isPlanned: true)));

    private async Task RestartAsync(DevBuild build)
    {
        cancellationToken.ThrowIfCancellationRequested();
        say($"{(_turn[0].IsRunning ? "Restarting" : "Starting")} {NamesOf(_turn)} on {build}.");
        await StopAsync();
        cancellationToken.ThrowIfCancellationRequested();
        foreach (DevNode node in _turn)
        {
            node.Build = build;
            node.Start();
        }
    }
}
