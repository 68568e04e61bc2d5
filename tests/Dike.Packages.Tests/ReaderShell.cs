using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.NetworkInformation;
using System.Text.RegularExpressions;

namespace Dike.Packages.Tests;

/// <summary>The terminals of someone who follows a page. Commands run as written, except that ports move to free ones.</summary>
internal sealed partial class ReaderShell : IDisposable
{
    private static int _taken = Environment.ProcessId;

    private readonly LocalFeed _feed;
    private readonly string _shell;
    private readonly List<Process> _running = [];
    private readonly ConcurrentQueue<string?> _log = new();
    private readonly Dictionary<string, string> _variables;
    private readonly int _hundred = FreeHundred();

    public ReaderShell(LocalFeed feed, string shell, string name)
    {
        string path = Environment.GetEnvironmentVariable("PATH")!;
        Assert.SkipUnless(IsInstalled(shell) && IsInstalled("curl") && IsInstalled("pgrep"), $"Needs {shell}, curl and pgrep.");
        (_feed, _shell, Folder) = (feed, shell, feed.MakeDirectory(name));
        string copy = feed.MakeDirectory(Path.Combine(name, "feed"));
        Array.ForEach(Directory.GetFiles(feed.Packages), file => File.Copy(file, Path.Combine(copy, Path.GetFileName(file))));
        _variables = new()
        {
            // Leaves the developer's templates, tools and certificates alone.
            ["DOTNET_CLI_HOME"] = Folder,
            ["DOTNET_ADD_GLOBAL_TOOLS_TO_PATH"] = "false",
            ["DOTNET_GENERATE_ASPNET_CERTIFICATE"] = "false",
            ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
            ["DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE"] = "true",
            ["POWERSHELL_TELEMETRY_OPTOUT"] = "1",

            // Killing a terminal must not kill the compiler server that other tests share.
            ["UseSharedCompilation"] = "false",
            ["PATH"] = Path.Combine(Folder, ".dotnet", "tools") + Path.PathSeparator + path,
            ["Dike__Node__Listen"] = WithFreePorts("127.0.0.1:7400"),
            ["Dike__Client__Timeout"] = "60s",
        };

        bool IsInstalled(string program) => path.Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, program)));
    }

    public string Folder { get; private set; }

    /// <summary>What all apps have printed.</summary>
    public string Log => string.Join('\n', _log);

    public string WithFreePorts(string text) => text
        .Replace(":740", $":{_hundred}0", StringComparison.Ordinal)
        .Replace(":500", $":{_hundred}5", StringComparison.Ordinal)
        .Replace(":508", $":{_hundred}8", StringComparison.Ordinal);

    /// <summary>Runs each line. An app keeps running, and the answer to a request must be the one in its comment.</summary>
    public async Task TypeAsync(string block)
    {
        foreach (string line in block.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            switch (line.Split(' '))
            {
                case ["cd", string folder]:
                    Folder = Path.Combine(Folder, folder);
                    break;
                case ["dotnet", "run", ..]:
                    await StartAsync(line);
                    break;
                case ["dike", "dev", "--nodes", "3", ..]:
                    await StartAsync($"{line} --port {_hundred}00 --http-port {_hundred}50 --data dev-data", apps: 3);
                    break;
                case ["curl", ..]:
                    await RequestAsync(line);
                    break;
                default:
                    await RunAsync(line);
                    break;
            }
        }
    }

    /// <returns>The output of a command, which must succeed.</returns>
    public Task<string> RunAsync(string command) => LocalFeed.FinishAsync(Start(command), 0);

    /// <summary>Runs a script in a terminal of its own, and waits until its apps listen.</summary>
    public async Task StartAsync(string script, int apps = 1)
    {
        var listening = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Process process = Start(script);
        _running.Add(process);
        process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data);
        process.OutputDataReceived += (_, line) =>
        {
            _log.Enqueue(line.Data);
            if (line.Data?.Contains("Now listening on", StringComparison.Ordinal) == true && --apps == 0)
            {
                listening.SetResult();
            }
        };
        process.BeginErrorReadLine();
        process.BeginOutputReadLine();
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        await Task.WhenAny(listening.Task, process.WaitForExitAsync(deadline.Token));
        Assert.True(listening.Task.IsCompleted, $"{script} did not start:\n{Log}");
    }

    /// <summary>Stops the apps as Ctrl+C does, oldest first.</summary>
    public async Task StopAsync(int count = int.MaxValue)
    {
        foreach (Process process in _running.Where(one => !one.HasExited).Take(count))
        {
            // The app is the terminal's newest descendant.
            await _feed.RunAsync("sh", Folder, 0, "-c", $"app={process.Id}; while child=$(pgrep -n -P $app); do app=$child; done; kill $app");
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
        }
    }

    public void Dispose()
    {
        foreach (Process process in _running)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }
    }

    [GeneratedRegex(@"^(?<command>.*)# (?:status (?<status>\d+), (?<part>.+)|(?<body>""?\d+""?)(?<stop>; now stop node 1)?)$")]
    private static partial Regex Request();

    /// <summary>A hundred ports that no other reader has, below those that the system hands out.</summary>
    private static int FreeHundred() => Enumerable.Range(0, 100).Select(_ => 200 + (Interlocked.Increment(ref _taken) % 100))
        .Except(IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port / 100)).First();

    private Process Start(string script) => _feed.Start(
        _shell, Folder, _variables, _shell == "pwsh" ? ["-NoProfile", "-Command", WithFreePorts(script)] : ["-ec", WithFreePorts(script)]);

    private async Task RequestAsync(string line)
    {
        Assert.Matches(Request(), line);
        GroupCollection said = Request().Match(line).Groups;
        string answer = await RunAsync(said["command"] + "-sS --noproxy 'localhost,127.0.0.1' -w ' %{http_code}'");
        Assert.Matches(said["body"].Success ? $"^{said["body"]} 200$" : $"{Regex.Escape(said["part"].Value)}.* {said["status"]}$", answer.Trim());
        await StopAsync(said["stop"].Success ? 1 : 0);
    }
}
