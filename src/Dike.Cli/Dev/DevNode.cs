using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Dike.Node.Hosting;

namespace Dike.Cli.Dev;

/// <summary>One node of a local cluster. It keeps its addresses and data through restarts of its process.</summary>
internal sealed class DevNode(int number, DevOptions options, string dataRoot, TextWriter log)
{
    public const string NamePrefix = "dike-";

    /// <summary>What .NET's host logs once all its services have started.</summary>
    public const string StartedLine = "Application started.";

    private const int SigTerm = 15;
    private const int RemovedExitCode = 78;
    private const int MaxErrorLines = 5;
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentQueue<string> _errors = new();
    private Process? _process;
    private volatile bool _hasStarted;

    /// <summary>The build that it runs, or starts next.</summary>
    public required DevBuild Build { get; set; }

    /// <summary>Enumerated at each start.</summary>
    public required IEnumerable<DevNode> Seeds { get; init; }

    public string Name { get; } = NameOf(number);

    public IPEndPoint Address { get; } = new(options.Host, options.Port + number);

    public IPEndPoint Http { get; } = new(options.Host, options.HttpPort + number);

    /// <summary>Completes when the process has ended and its output is written.</summary>
    public Task Exit { get; private set; } = Task.CompletedTask;

    public bool IsRunning => !Exit.IsCompleted;

    public bool WasStopped { get; private set; }

    /// <summary>Whether it has exited because of 'dike nodes remove'.</summary>
    public bool IsRemoved => !IsRunning && _process?.ExitCode == RemovedExitCode;

    /// <summary>Stays false for a host without a web server and without the usual log.</summary>
    public bool HasEverStarted { get; private set; }

    /// <summary>The end of its standard error, without stack traces.</summary>
    public string LastError => _errors.IsEmpty ? "Its log above says why." : string.Join('\n', _errors);

    /// <summary>Null unless it runs.</summary>
    public NodeProcess? ReadProcess()
    {
        try
        {
            _process?.Refresh();
            return IsRunning ? new NodeProcess(Name, _process!.TotalProcessorTime, _hasStarted) : null;
        }
        catch (Exception error) when (error is InvalidOperationException or Win32Exception)
        {
            // It has just exited.
            return null;
        }
    }

    public static string NameOf(int number) => $"{NamePrefix}{number}";

    public override string ToString() => $"{Name}  {Address}  http://{Http}  {(IsRunning ? $"pid {_process!.Id}" : "down")}  {Build}";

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

    public void Start()
    {
        var start = new ProcessStartInfo("dotnet", [Build.Program.Assembly, .. options.Arguments])
        {
            WorkingDirectory = Build.Program.ContentRoot,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                [DevSettings.Marker] = "1",
                ["Dike__Node__Name"] = Name,
                ["Dike__Node__Listen"] = $"{Address}",
                ["Dike__Node__Advertise"] = $"{Address}",
                ["Dike__Node__DataDirectory"] = Path.Combine(dataRoot, Name),
                ["Dike__Cluster__Seeds"] = string.Join(',', Seeds.Select(seed => seed.Address)),

                // Unlike ASPNETCORE_URLS, this overrides appsettings.json.
                ["URLS"] = $"http://{Http}",
            },
        };
        start.Environment.TryAdd("DOTNET_ENVIRONMENT", Environment.GetEnvironmentVariable("ASPNETCORE_ENVIRONMENT") ?? "Development");
        start.Environment.TryAdd("Logging__Console__FormatterName", "simple");
        start.Environment.TryAdd("Logging__Console__FormatterOptions__SingleLine", "true");
        if (options.Secret is not null)
        {
            start.Environment["Dike__Cluster__Secret"] = options.Secret;
        }

        if (Build.UsesCopiedSettings)
        {
            start.Environment["DOTNET_CONTENTROOT"] = Build.Folder;
            string webRoot = Path.Combine(Build.Program.ContentRoot, "wwwroot");
            if (Directory.Exists(webRoot))
            {
                start.Environment.TryAdd("ASPNETCORE_WEBROOT", webRoot);
            }
        }

        Process process = HostProgram.Start(start);
        _process?.Dispose();
        _process = process;
        _errors.Clear();
        _hasStarted = false;
        WasStopped = false;
        Exit = WatchAsync(_process);
    }

    /// <summary>Whether the whole host has started, as its log or its HTTP port shows.</summary>
    public async Task<bool> HasStartedAsync(CancellationToken cancellationToken)
    {
        if (!_hasStarted && IsRunning)
        {
            try
            {
                using var probe = new TcpClient(Http.AddressFamily);
                await probe.ConnectAsync(Http, cancellationToken);
                NoteStart();
            }
            catch (SocketException)
            {
                // No web server listens yet.
            }
        }

        return _hasStarted;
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
            if (!_process.HasExited)
            {
                await log.WriteLineAsync($"{Name} has not stopped within {StopTimeout.TotalSeconds} s, and is killed.");
            }
        }

        _process!.Kill(entireProcessTree: true);
        await Exit;
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Signal(int process, int signal);

    private async Task WatchAsync(Process process)
    {
        var output = Task.WhenAll(CopyAsync(process.StandardOutput, isError: false), CopyAsync(process.StandardError, isError: true));
        await process.WaitForExitAsync();

        // A child of the host may keep the pipes open.
        await output.WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await log.WriteLineAsync($"{Name} exited with code {process.ExitCode}.");
    }

    private void NoteStart()
    {
        HasEverStarted = true;
        _hasStarted = true;
    }

    private async Task CopyAsync(StreamReader stream, bool isError)
    {
        while (await stream.ReadLineAsync() is { } line)
        {
            await log.WriteLineAsync($"{Name} | {line}");
            if (line.Contains(StartedLine, StringComparison.Ordinal))
            {
                NoteStart();
            }
            else if (isError && line.TrimStart() is not ([] or ['a', 't', ' ', ..] or ['-', '-', '-', ' ', ..]))
            {
                _errors.Enqueue(line);
                if (_errors.Count > MaxErrorLines)
                {
                    _errors.TryDequeue(out _);
                }
            }
        }
    }
}
