using Dike.Node;
using Dike.Tests;

namespace Dike.EndToEnd.Tests;

/// <summary>Processes of the Shop sample, named by their numbers. The first three are the seeds, and each keeps its addresses and data.</summary>
internal sealed class ShopNodes(int count) : IDisposable
{
    private readonly TemporaryDirectory _data = new();
    private readonly WatchedProcess?[] _processes = new WatchedProcess?[count];

    public string[] Addresses { get; } = [.. Enumerable.Range(0, count).Select(_ => FreeAddress())];

    public Uri[] Urls { get; } = [.. Enumerable.Range(0, count).Select(_ => new Uri($"http://{FreeAddress()}"))];

    public static string NameOf(int node) => $"node{node}";

    /// <summary>Returns when the nodes serve the products.</summary>
    public async Task StartAsync(params int[] nodes)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (int node in nodes)
        {
            _processes[node] = new WatchedProcess(ArgumentsOf(node), minutes: 10);
        }

        await Task.WhenAll(nodes.Select(node => _processes[node]!.ServesAsync(http, $"{Urls[node]}products")));
    }

    public void Kill(int node)
    {
        _processes[node]?.Dispose();
        _processes[node] = null;
    }

    public void Dispose()
    {
        for (int node = 0; node < _processes.Length; node++)
        {
            Kill(node);
        }

        _data.Dispose();
    }

    private static string FreeAddress()
    {
        using DikeListener listener = DikeListener.Bind(Loopback.OfItsOwn());
        return listener.Address;
    }

    private string[] ArgumentsOf(int node) =>
    [
        WatchedProcess.Sample("Shop"), $"--urls={Urls[node]}", "--environment=Production", "--Logging:Console:FormatterName=simple",
        "--Logging:Console:FormatterOptions:SingleLine=true", "--Logging:Console:FormatterOptions:TimestampFormat=mm:ss.fff ",
        $"--Dike:Node:Name={NameOf(node)}", $"--Dike:Node:Listen={Addresses[node]}", $"--Dike:Cluster:Seeds={string.Join(',', Addresses[..3])}",
        $"--Dike:Node:DataDirectory={Path.Combine(_data.Path, NameOf(node))}", "--Dike:Client:Timeout=30s",
    ];
}
