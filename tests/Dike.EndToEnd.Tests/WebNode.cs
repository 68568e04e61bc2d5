using System.Diagnostics;
using System.Globalization;
using Dike.Node;
using Dike.Tests;

namespace Dike.EndToEnd.Tests;

/// <summary>One process of the web sample, set up by environment variables alone. It keeps its addresses and data through restarts.</summary>
internal sealed class WebNode(string name) : IDisposable
{
    private readonly TemporaryDirectory _data = new();
    private Process? _process;
    private Task<string[]> _output = Task.FromResult<string[]>([]);

    public string Address { get; } = FreeAddress();

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://{FreeAddress()}") };

    public void Start(string seeds, string partitions = "4")
    {
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        string folder = Path.Combine(SampleProcess.Root, "tests", "Apps", "WebCounter", "bin", configuration, "net10.0");
        _process?.Dispose();
        _process = Process.Start(new ProcessStartInfo("dotnet", ["WebCounter.dll"])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["ASPNETCORE_URLS"] = Http.BaseAddress!.ToString(),
                ["Logging__LogLevel__Microsoft"] = "Warning",
                ["Dike__Node__Name"] = name,
                ["Dike__Node__Listen"] = Address,
                ["Dike__Node__DataDirectory"] = _data.Path,
                ["Dike__Cluster__Seeds"] = seeds,
                ["Dike__Client__Timeout"] = "30s",
                ["Dike__StateMachines__Counter__Partitions"] = partitions,
            },
        })!;
        _output = Task.WhenAll(_process.StandardOutput.ReadToEndAsync(), _process.StandardError.ReadToEndAsync());
    }

    public async Task ReadyAsync(CancellationToken token)
    {
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await poll.WaitForNextTickAsync(token) && !_process!.HasExited)
        {
            try
            {
                await Http.GetStringAsync("/ready", token);
                return;
            }
            catch (HttpRequestException)
            {
                // It does not listen yet, or waits for its seeds.
            }
        }

        Assert.Fail($"{name} ended before it was ready: {await ExitAsync(token)}");
    }

    public async Task<long> AddAsync(string key, CancellationToken token)
    {
        using HttpResponseMessage response = await Http.PostAsync($"/counters/{key}/add/1", null, token);
        return long.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(token), CultureInfo.InvariantCulture);
    }

    public async Task TerminateAsync(CancellationToken token)
    {
        using Process kill = Process.Start("kill", ["-TERM", _process!.Id.ToString(CultureInfo.InvariantCulture)]);
        SampleRun run = await ExitAsync(token);
        Assert.True(run.ExitCode == 0, run.ToString());
    }

    public async Task<SampleRun> ExitAsync(CancellationToken token)
    {
        await _process!.WaitForExitAsync(token);
        string[] output = await _output;
        return new SampleRun(_process.ExitCode, output[0], output[1]);
    }

    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Concat(_output.Result));
        _process?.Dispose();
        Http.Dispose();
        _data.Dispose();
    }

    private static string FreeAddress()
    {
        using DikeListener listener = DikeListener.Bind(Loopback.OfItsOwn());
        return listener.Address;
    }
}
