using System.Collections.Immutable;
using Dike.Benchmarks.Control;

namespace Dike.Benchmarks.Cluster;

/// <summary>A process that calls: one client, as a process should have, shared by all callers.</summary>
/// <param name="payload">The bytes of a command's argument.</param>
/// <param name="groups">The partitions of the ring.</param>
internal sealed class ClientRole(int payload, int groups)
{
    // Twice the default: nodes, client and whatever else runs here share the machine, and that is no error.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);


    private RegisterLoad? _load;

    public async Task<Answer> AnswerAsync(Order order) => order switch
    {
        { Kind: OrderKind.Join } => new Answer { Leader = await JoinAsync(order.Addresses, order.Certificates) },
        { Kind: OrderKind.Run, Load: { } load } => new Answer { Result = await _load!.RunAsync(load) },
        { Kind: OrderKind.Report } => new Answer(),
        _ => throw new InvalidOperationException($"A client does not know {order.Kind}."),
    };

    private async Task<string> JoinAsync(ImmutableArray<string> nodes, string? certificates)
    {
        var options = new DikeClientOptions { Timeout = CallTimeout };
        CertificateFiles.Use(options.Tls, certificates, CertificateFiles.Client);
        _load = new RegisterLoad(await DikeClient.ConnectAsync(nodes, options), payload, nodes.Length);
        return await _load.CreateRingAsync(nameof(Register), groups);
    }
}
