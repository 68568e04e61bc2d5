using System.Collections.Immutable;
using System.Globalization;
using Dike.Benchmarks.Cluster;
using Dike.Benchmarks.Control;

namespace Dike.Benchmarks;

/// <summary>Starts the processes of a system and waits until it takes calls. Every node takes a free port before any of them is told the addresses.</summary>
/// <param name="options">What to start.</param>
/// <param name="processes">Who ends the processes.</param>
/// <param name="directory">Where their data goes.</param>
internal sealed class SystemStarter(RunOptions options, ProcessSet processes, string directory)
{
    /// <summary>A cluster of nodes with one ring.</summary>
    public async Task<MeasuredSystem> StartDikeAsync(bool hasTls, CancellationToken cancellationToken)
    {
        string[] names = [.. Enumerable.Range(0, options.Nodes).Select(index => $"{(hasTls ? "tls" : "node")}{Text(index)}")];
        if (hasTls)
        {
            CertificateFiles.Create(directory, names);
        }

        ImmutableArray<ChildProcess> nodes = [.. names.Select(name => processes.Start(name, ChildVerbs.Node, name, Path.Combine(directory, name)))];
        ChildProcess client = processes.Start("client", ChildVerbs.Client, Text(options.Payload), Text(options.Groups));
        ImmutableArray<string> addresses = await ListenAsync(nodes, cancellationToken);
        var join = new Order
        {
            Kind = OrderKind.Join,
            Addresses = addresses,
            Durability = options.Durability,
            Shards = options.Shards,
            Certificates = hasTls ? directory : null,
        };
        await Task.WhenAll(nodes.Select(node => node.AskAsync(join, cancellationToken)));
        Answer ready = await client.AskAsync(join, cancellationToken);
        string ids = string.Join(", ", nodes.Select(node => Text(node.Id)));
        await Console.Error.WriteLineAsync($"Dike is ready: nodes {ids}, client {Text(client.Id)}; {ready.Leader} leads{(options.Groups == 1 ? "" : " the first group")}.");
        return new MeasuredSystem(hasTls ? "tls" : "dike", client, nodes);
    }

    /// <summary>The same number of replicas without any protocol. The first leads.</summary>
    public async Task<MeasuredSystem> StartSkeletonAsync(CancellationToken cancellationToken)
    {
        ImmutableArray<ChildProcess> replicas =
        [
            .. Enumerable.Range(0, options.Nodes).Select(index => processes.Start(
                $"replica {Text(index)} of the skeleton",
                index == 0 ? ChildVerbs.SkeletonLeader : ChildVerbs.SkeletonFollower,
                Path.Combine(directory, $"skeleton{Text(index)}"))),
        ];
        ChildProcess client = processes.Start("the skeleton's client", ChildVerbs.SkeletonClient, Text(options.Payload));
        ImmutableArray<string> addresses = await ListenAsync(replicas, cancellationToken);
        await Task.WhenAll(replicas.Select((replica, index) => JoinAsync(replica, index == 0 ? addresses[1..] : [], cancellationToken)));
        await JoinAsync(client, addresses[..1], cancellationToken);
        return new MeasuredSystem("skeleton", client, replicas);
    }

    public static async Task<ImmutableArray<string>> ListenAsync(ImmutableArray<ChildProcess> nodes, CancellationToken cancellationToken)
    {
        Answer[] answers = await Task.WhenAll(nodes.Select(node => node.AskAsync(new Order { Kind = OrderKind.Listen }, cancellationToken)));
        return [.. answers.Select(answer => answer.Address!)];
    }

    public static Task<Answer> JoinAsync(ChildProcess process, ImmutableArray<string> addresses, CancellationToken cancellationToken) =>
        process.AskAsync(new Order { Kind = OrderKind.Join, Addresses = addresses }, cancellationToken);

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
