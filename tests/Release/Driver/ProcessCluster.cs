using System.Diagnostics;
using Dike.Node;

namespace Dike.Release;

/// <summary>Three nodes on loopback, each a process. A build is a directory that holds this program.</summary>
internal sealed class ProcessCluster(string directory) : IDisposable
{
    public const int Size = 3;

    private readonly string[] _seeds = [.. FreeAddresses().Take(Size)];
    private readonly Dictionary<int, Process> _running = [];
    private readonly TaskCompletionSource _problem = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Fails as soon as a node logs a problem.</summary>
    public Task Problem => _problem.Task;

    /// <summary>Applies to the nodes that start from now on.</summary>
    public NodeSetup Setup { get; set; }

    public static string NameOf(int node) => $"node-{node}";

    public async Task<DikeClient> BootstrapAsync(string build)
    {
        for (int node = 0; node < Size; node++)
        {
            await StartAsync(node, build);
        }

        DikeClient client = await ConnectAsync(Expect.Timeout);
#if FAIRS
        await Levels.ReachHeldAsync(client);
#endif
        return client;
    }

    public Task<DikeClient> ConnectAsync(TimeSpan timeout) => DikeClient.ConnectAsync(_seeds, new DikeClientOptions { Timeout = timeout });

    public async Task StartAsync(int node, string build, int seeds = Size, int? heldAt = null)
    {
        string program = Path.Combine(build, "Dike.Release.Driver.dll");
        string[] arguments = [program, "node", $"{Setup}", Path.Combine(directory, NameOf(node)), _seeds[node], .. _seeds[..seeds]];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (heldAt is not null)
        {
            start.Environment["DIKE_RELEASE_LEVEL"] = $"{heldAt}";
        }

        Process process = Process.Start(start)!;
        _running.Add(node, process);
        process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data is not null)
            {
                Console.Error.WriteLine($"{NameOf(node)}: {line.Data}");
                _problem.TrySetException(new InvalidOperationException($"{NameOf(node)} logged a problem."));
            }
        };
        process.BeginErrorReadLine();
        string versions = await process.StandardOutput.ReadLineAsync().WaitAsync(Expect.Timeout)
            ?? throw new InvalidOperationException($"{NameOf(node)} did not start from {build}.");
        Console.WriteLine($"{NameOf(node)}: {versions}");
    }

    /// <summary>Waits for the node's <c>dike_caught_up</c> check, as an operator does before stopping the next node.</summary>
    public Task CaughtUpAsync(int node) => Expect.EventuallyAsync(
        async () =>
        {
            await _running[node].StandardInput.WriteLineAsync();
            return await _running[node].StandardOutput.ReadLineAsync().WaitAsync(Expect.Timeout) == "Healthy";
        },
        $"{NameOf(node)} to catch up");

    public async Task StopAsync(int node, bool kill)
    {
        Process process = _running[node];
        Expect.Equal(false, process.HasExited, $"{NameOf(node)} exited early");
        if (kill)
        {
            process.Kill();
        }
        else
        {
            process.StandardInput.Close();
        }

        await process.WaitForExitAsync().WaitAsync(Expect.Timeout);
        Expect.Equal(!kill, process.ExitCode == 0, $"{NameOf(node)} exited cleanly");
        Expect.Equal(false, Problem.IsCompleted, "A node logged a problem");
        _running.Remove(node);
        process.Dispose();
    }

    public async Task StopAllAsync(bool kill)
    {
        foreach (int node in _running.Keys.ToArray())
        {
            await StopAsync(node, kill);
        }
    }

    public void Dispose()
    {
        foreach (Process process in _running.Values)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }
    }

    /// <summary>Below the ephemeral ports, one of which another connection could take while its node is down.</summary>
    private static IEnumerable<string> FreeAddresses() =>
        Enumerable.Range(20_000 + (Environment.ProcessId % 1_000 * 10), 100).Select(port => $"127.0.0.1:{port}").Where(IsFree);

    private static bool IsFree(string address)
    {
        try
        {
            DikeListener.Bind(address).Dispose();
            return true;
        }
        catch (DikeConfigurationException)
        {
            return false;
        }
    }
}
