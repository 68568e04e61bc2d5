using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Aspire.Hosting;

/// <summary>The names, addresses and directories of a cluster's nodes. They are the same in every run.</summary>
internal sealed record LocalLayout(string Name, int Count, int Port, string DataDirectory)
{
    public const int MaxNodes = 32;

    private static readonly TimeSpan PortTimeout = TimeSpan.FromSeconds(10);

    public string Addresses => AddressesOfFirst(Count);

    public string NameOf(int node) => $"{Name}-{node}";

    public string AddressOf(int node) => $"{IPAddress.Loopback}:{Port + node}";

    public string DirectoryOf(int node) => Path.Combine(DataDirectory, NameOf(node));

    /// <summary>Bootstrap needs the same 1, 3 or 5 seeds on each. A later node joins through any node before it.</summary>
    public string SeedsOf(int node) => AddressesOfFirst(Math.Max(node, Count switch { >= 5 => 5, >= 3 => 3, _ => 1 }));

    public void RequireOwnPorts(IEnumerable<LocalLayout> others)
    {
        if (others.FirstOrDefault(other => Port < other.Port + other.Count && other.Port < Port + Count) is { } overlap)
        {
            throw new DistributedApplicationException(
                $"The Dike clusters '{overlap.Name}' and '{Name}' both use port {Math.Max(Port, overlap.Port)}. "
                + "Pass another port to AddDikeCluster. Each node takes one, counting up from it.");
        }
    }

    /// <summary>A new node or a client must not reach another cluster that happens to listen at one of these addresses.</summary>
    public async Task RequireFreePortsAsync(CancellationToken cancellationToken)
    {
        var waited = Stopwatch.StartNew();
        int node = 0;
        while (node < Count)
        {
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, Port + node);
                listener.Start();
                node++;
            }
            catch (SocketException) when (waited.Elapsed < PortTimeout)
            {
                // Aspire stops the nodes of the last run only after their AppHost has exited.
                await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken).ConfigureAwait(false);
            }
            catch (SocketException error)
            {
                throw new DistributedApplicationException(
                    $"The Dike node '{NameOf(node)}' cannot listen on {AddressOf(node)}: {error.Message}. "
                    + "Free the port, or pass another port to AddDikeCluster. The data is kept either way.");
            }
        }
    }

    /// <summary>The data lies in the AppHost's project, so Git must ignore it. A directory that exists may hold other files too.</summary>
    public void CreateDataDirectory()
    {
        if (!Directory.Exists(DataDirectory))
        {
            Directory.CreateDirectory(DataDirectory);
            File.WriteAllText(Path.Combine(DataDirectory, ".gitignore"), "*\n");
        }
    }

    /// <summary>Groups may need a node of an earlier run for their quorum.</summary>
    public void RequireAllStoredNodes()
    {
        int last = Enumerable.Range(0, MaxNodes).LastOrDefault(node => Directory.Exists(DirectoryOf(node)));
        if (last >= Count)
        {
            throw new DistributedApplicationException(
                $"The Dike cluster '{Name}' is set to nodes: {Count}, but {DirectoryOf(last)} holds the data of a further node. "
                + $"Pass nodes: {last + 1} to AddDikeCluster. To shrink the running cluster, run "
                + $"'dike nodes remove {NameOf(last)} --yes --node {AddressOf(0)}', and then delete that directory. "
                + "To start empty, pass another dataDirectory. No data was changed.");
        }
    }

    private string AddressesOfFirst(int count) => string.Join(',', Enumerable.Range(0, count).Select(AddressOf));
}
