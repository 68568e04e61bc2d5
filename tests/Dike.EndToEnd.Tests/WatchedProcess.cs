using System.Collections.Concurrent;
using System.Diagnostics;

namespace Dike.EndToEnd.Tests;

/// <summary>A <c>dotnet</c> process whose output and state a test can wait for. All waits share one deadline.</summary>
internal sealed class WatchedProcess : IDisposable
{
    private readonly CancellationTokenSource _deadline;
    private readonly ConcurrentQueue<string?> _lines = new();
    private readonly Process _process;

    public WatchedProcess(string[] arguments, Dictionary<string, string>? environment = null, int minutes = 3)
    {
        _deadline = new CancellationTokenSource(TimeSpan.FromMinutes(minutes));
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = AppContext.BaseDirectory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach ((string name, string value) in environment ?? [])
        {
            start.Environment[name] = value;
        }

        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data);
        _process.ErrorDataReceived += (_, line) => _lines.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public static string Configuration => new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;

    public string Output => string.Join('\n', _lines.OfType<string>());

    public bool HasExited => _process.HasExited;

    public StreamWriter Input => _process.StandardInput;

    public static string Sample(string name, string folder = "samples") =>
        Path.Combine(SampleProcess.Root, folder, name, "bin", Configuration, "net10.0", $"{name}.dll");

    public Task PrintsAsync(string text) => UntilAsync(() => Task.FromResult(Output.Contains(text, StringComparison.Ordinal)));

    /// <summary>Waits until a GET request succeeds.</summary>
    public Task ServesAsync(HttpClient http, string url) => UntilAsync(async () =>
    {
        try
        {
            await http.GetStringAsync(url, _deadline.Token);
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    });

    public async Task<int> ExitAsync()
    {
        await _process.WaitForExitAsync(_deadline.Token);
        return _process.ExitCode;
    }

    public async Task<int> TerminateAsync()
    {
        using var kill = Process.Start("kill", ["-TERM", $"{_process.Id}"]);
        return await ExitAsync();
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit(TimeSpan.FromMinutes(1));
        TestContext.Current.TestOutputHelper?.WriteLine(Output);
        _process.Dispose();
        _deadline.Dispose();
    }

    public async Task UntilAsync(Func<Task<bool>> isDone)
    {
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!await isDone())
        {
            Assert.False(_process.HasExited, Output);
            await poll.WaitForNextTickAsync(_deadline.Token);
        }
    }
}
