using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace Dike.Packages.Tests;

/// <summary>Three processes of the test solution's web host, in Production, with only their names, addresses and directories set.</summary>
internal sealed class SolutionNodes(LocalFeed feed, CancellationToken deadline) : IDisposable
{
    public const int Count = 3;

    /// <summary>A restarted node binds its old port, so on Linux the nodes have an address that no other test uses.</summary>
    private static readonly IPAddress Host = OperatingSystem.IsLinux()
        ? new([127, 83, (byte)(Environment.ProcessId >> 8), (byte)(Environment.ProcessId | 1)])
        : IPAddress.Loopback;

    private readonly string[] _addresses = FreeAddresses(2 * Count);
    private readonly Process?[] _processes = new Process?[Count];
    private readonly ConcurrentQueue<string> _log = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _requests;

    public string Log => string.Join('\n', _log);

    public string Seeds => string.Join(',', _addresses[..Count]);

    public async Task StartAllAsync(string build)
    {
        for (int node = 0; node < Count; node++)
        {
            Start(node, build);
        }

        await UntilAllPassAsync("caught-up");
    }

    /// <summary>Restarts the nodes in turn, as the manual says, and waits until they all run the build.</summary>
    public async Task DeployAsync(string build)
    {
        for (int node = 0; node < Count; node++)
        {
            await RestartAsync(node, build);
        }

        await UntilAllPassAsync("deployed");
    }

    public async Task RestartAsync(int node, string build)
    {
        await StopAsync(node);
        Start(node, build);
        await UntilPassesAsync(node, "caught-up");
    }

    /// <summary>Restarts a node with a build that it must refuse.</summary>
    /// <returns>What the nodes have printed since.</returns>
    public async Task<string> RefusalAsync(int node, string build)
    {
        await StopAsync(node);
        int before = _log.Count;
        Process refusing = Start(node, build);
        await UntilAsync(async () =>
        {
            Assert.False(await PassesAsync(node, "caught-up"), "The node has taken the build.");
            return refusing.HasExited;
        });
        await refusing.WaitForExitAsync(deadline);
        return string.Join('\n', _log.Skip(before));
    }

    /// <summary>Sends a request to the next node, and repeats it while the cluster asks for that. A body makes it a POST.</summary>
    public async Task<JsonNode?> SendAsync(string path, object? body = null, HttpStatusCode expected = HttpStatusCode.OK)
    {
        string idempotencyKey = $"request-{_requests}";
        while (true)
        {
            using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, UrlOf(_requests++ % Count, path));
            request.Content = body is null ? null : JsonContent.Create(body);
            request.Headers.Add("Idempotency-Key", idempotencyKey);
            using HttpResponseMessage response = await _http.SendAsync(request, deadline);
            string text = await response.Content.ReadAsStringAsync(deadline);
            if (response.StatusCode is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout))
            {
                Assert.True(response.StatusCode == expected, $"{path}: {response.StatusCode} {text}");
                return text.Length == 0 ? null : JsonNode.Parse(text);
            }
        }
    }

    public async Task UntilAsync(Func<Task<bool>> isDone)
    {
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!await isDone())
        {
            await poll.WaitForNextTickAsync(deadline);
        }
    }

    public void Dispose()
    {
        foreach (Process process in _processes.OfType<Process>())
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        _http.Dispose();
    }

    private static string[] FreeAddresses(int count)
    {
        TcpListener[] listeners = [.. Enumerable.Range(0, count).Select(_ => new TcpListener(Host, 0))];
        Array.ForEach(listeners, listener => listener.Start());
        string[] addresses = [.. listeners.Select(listener => listener.LocalEndpoint.ToString()!)];
        Array.ForEach(listeners, listener => listener.Dispose());
        return addresses;
    }

    private string UrlOf(int node, string path) => $"http://{_addresses[Count + node]}/{path}";

    private Process Start(int node, string build)
    {
        Dictionary<string, string> settings = new()
        {
            ["ASPNETCORE_URLS"] = UrlOf(node, ""),
            ["Logging__LogLevel__Microsoft"] = "Warning",
            ["Dike__Node__Name"] = $"post-{node}",
            ["Dike__Node__Listen"] = _addresses[node],
            ["Dike__Node__DataDirectory"] = Path.Combine(feed.MakeDirectory("post-data"), $"post-{node}"),
            ["Dike__Cluster__Seeds"] = Seeds,
        };
        _processes[node]?.Dispose();
        Process process = _processes[node] = feed.Start("dotnet", build, settings, ["Post.Web.dll"]);
        process.OutputDataReceived += (_, line) => _log.Enqueue($"{node}: {line.Data}");
        process.ErrorDataReceived += (_, line) => _log.Enqueue($"{node}: {line.Data}");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private async Task StopAsync(int node)
    {
        if (_processes[node] is { HasExited: false } process)
        {
            await feed.RunAsync("kill", ThisBuild.Root, 0, "-TERM", process.Id.ToString(CultureInfo.InvariantCulture));
            await process.WaitForExitAsync(deadline);
            Assert.Equal(0, process.ExitCode);
        }
    }

    private Task UntilAllPassAsync(string check) => Task.WhenAll(Enumerable.Range(0, Count).Select(node => UntilPassesAsync(node, check)));

    private Task UntilPassesAsync(int node, string check) => UntilAsync(() =>
    {
        Assert.False(_processes[node]!.HasExited, $"Node {node} has ended.");
        return PassesAsync(node, check);
    });

    private async Task<bool> PassesAsync(int node, string check)
    {
        try
        {
            using HttpResponseMessage response = await _http.GetAsync(UrlOf(node, "health/" + check), deadline);
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            // The node does not listen yet.
            return false;
        }
    }
}
