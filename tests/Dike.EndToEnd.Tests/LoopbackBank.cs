using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Dike.Tests;

namespace Dike.EndToEnd.Tests;

/// <summary>Runs deployed nodes of the Bank sample as local processes. Each gets a loopback address for its host, and a temporary volume.</summary>
internal sealed class LoopbackBank(params DeployedNode[] nodes) : IDisposable
{
    private readonly TemporaryDirectory _volumes = new();
    private readonly Dictionary<string, string> _dns = nodes.ToDictionary(node => node.Host, _ => Loopback.OfItsOwn().Split(':')[0]);
    private readonly WatchedProcess?[] _processes = new WatchedProcess?[nodes.Length];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public WatchedProcess this[int index] => _processes[index]!;

    public string Volumes => _volumes.Path;

    /// <summary>Throws if a setting names an unknown host, or if the data lies outside the volume.</summary>
    public Dictionary<string, string> SettingsOf(int index)
    {
        (string own, string volume, Dictionary<string, string> deployed) = nodes[index];
        Dictionary<string, string> settings = new(deployed) { ["Dike__Client__Timeout"] = "60s" };
        if (settings.Remove("ASPNETCORE_HTTP_PORTS", out string? port))
        {
            settings["ASPNETCORE_URLS"] = $"http://0.0.0.0:{port}";
        }

        // Ports get a leading 1, because other programs often listen on 8080 at every address.
        settings = settings.ToDictionary(pair => pair.Key, pair => Regex.Replace(pair.Value, @"([\w.-]+):(?=\d{4}\b)", match =>
            $"{_dns[(match.Groups[1].Value, pair.Key) is ("0.0.0.0", _) or ("127.0.0.1", "ASPNETCORE_URLS") ? own : match.Groups[1].Value]}:1"));
        Assert.StartsWith(volume, settings["Dike__Node__DataDirectory"], StringComparison.Ordinal);
        settings["Dike__Node__DataDirectory"] = Path.Join(_volumes.Path, own, settings["Dike__Node__DataDirectory"]);
        return settings;
    }

    public void Start(params int[] indexes)
    {
        foreach (int index in indexes)
        {
            _processes[index]?.Dispose();
            _processes[index] = new WatchedProcess([WatchedProcess.Sample("Bank")], SettingsOf(index));
        }
    }

    public Task ServesAsync(string path, params int[] indexes) =>
        Task.WhenAll(indexes.Select(index => this[index].ServesAsync(_http, Url(index, path))));

    public async Task<string> ToolAsync(string line)
    {
        Dictionary<string, string> settings = SettingsOf(0);
        using var files = new TemporaryDirectory();
        List<string> arguments = [.. line.Split(' '), "--node", settings["Dike__Node__Listen"]];
        if (settings.TryGetValue("Dike__Cluster__Secret", out string? secret))
        {
            string path = Path.Combine(files.Path, "secret");
            await File.WriteAllTextAsync(path, secret);
            arguments.AddRange("--secret-file", path);
        }

        return await Tool.RunAsync(0, [.. arguments]);
    }

    /// <summary>Gets a path, or posts a body to it. Returns the status and the content.</summary>
    public async Task<string> SendAsync(int index, string path, object? body = null, string? key = null)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, Url(index, path));
        request.Content = body is null ? null : JsonContent.Create(body);
        if (key is not null)
        {
            request.Headers.Add("Idempotency-Key", key);
        }

        using HttpResponseMessage response = await _http.SendAsync(request);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    public void Dispose()
    {
        Array.ForEach(_processes, process => process?.Dispose());
        _http.Dispose();
        _volumes.Dispose();
    }

    private string Url(int index, string path) => SettingsOf(index)["ASPNETCORE_URLS"] + path;
}
