using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Dike.Cli.Dev;

/// <summary>One node of a local cluster. It keeps its addresses and data through restarts of its process.</summary>
internal sealed class DevNode(int number, DevOptions options, string dataRoot, TextWriter log)
{
    private const int SigTerm = 15;
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(15);

    private Process? _process;

    public string Name { get; } = NameOf(number);

    public IPEndPoint Address { get; } = new(options.Host, options.Port + number);

    public IPEndPoint Http { get; } = new(options.Host, options.HttpPort + number);

    /// <summary>Completes when the process has ended and its output is written.</summary>
    public Task Exit { get; private set; } = Task.CompletedTask;

    public bool IsRunning => !Exit.IsCompleted;

    public bool WasStopped { get; private set; }

    public static string NameOf(int number) => $"dike-{number}";

    public override string ToString() => $"{Name}  {Address}  http://{Http}  {(IsRunning ? $"pid {_process!.Id}" : "down")}";

    /// <summary>A new node must not join another cluster that happens to listen at one of its seeds.</summary>
    /// <exception cref="IOException">A port is taken.</exception>
    public void RequireFreePorts()
    {
        foreach ((IPEndPoint endPoint, string option) in new[] { (Address, "--port"), (Http, "--http-port") })
        {
            try
            {
                using var listener = new TcpListener(endPoint);
                listener.Start();
            }
            catch (SocketException error)
            {
                throw new IOException($"{Name} cannot listen on {endPoint}: {error.Message}. Free the port, or choose another {option}.", error);
            }
        }
    }

    public void Start(IEnumerable<DevNode> seeds)
    {
        var start = new ProcessStartInfo("dotnet", [options.Program.Assembly, .. options.Arguments])
        {
            WorkingDirectory = options.Program.ContentRoot,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["Dike__Node__Name"] = Name,
                ["Dike__Node__Listen"] = $"{Address}",
                ["Dike__Node__Advertise"] = $"{Address}",
                ["Dike__Node__DataDirectory"] = Path.Combine(dataRoot, Name),
                ["Dike__Cluster__Seeds"] = string.Join(',', seeds.Select(seed => seed.Address)),

                // Unlike ASPNETCORE_URLS, this overrides appsettings.json.
                ["URLS"] = $"http://{Http}",
            },
        };
        start.Environment.TryAdd("DOTNET_ENVIRONMENT", Environment.GetEnvironmentVariable("ASPNETCORE_ENVIRONMENT") ?? "Development");
        start.Environment.TryAdd("Logging__Console__FormatterName", "simple");
        start.Environment.TryAdd("Logging__Console__FormatterOptions__SingleLine", "true");
        _process?.Dispose();
        _process = HostProgram.Start(start);
        WasStopped = false;
        Exit = WatchAsync(_process);
    }

    public async Task StopAsync(bool isPlanned)
    {
        WasStopped = true;
        if (!IsRunning)
        {
            return;
        }

        if (isPlanned && !OperatingSystem.IsWindows() && !_process!.HasExited && Signal(_process.Id, SigTerm) == 0)
        {
            await Exit.WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _process!.Kill(entireProcessTree: true);
        await Exit;
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Signal(int process, int signal);

    private async Task WatchAsync(Process process)
    {
        var output = Task.WhenAll(CopyAsync(process.StandardOutput), CopyAsync(process.StandardError));
        await process.WaitForExitAsync();

        // A child of the host may keep the pipes open.
        await output.WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await log.WriteLineAsync($"{Name} exited with code {process.ExitCode}.");
    }

    private async Task CopyAsync(StreamReader stream)
    {
        while (await stream.ReadLineAsync() is { } line)
        {
            await log.WriteLineAsync($"{Name} | {line}");
        }
    }
}
