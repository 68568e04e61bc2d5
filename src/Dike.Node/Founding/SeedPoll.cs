using System.Collections.Concurrent;
using System.Net.Sockets;
using Dike.Node.Network;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Founding;

/// <summary>Asks the configured seeds who is there, over connections of their own: for a node that does not take part in a cluster, or not yet.</summary>
internal sealed class SeedPoll(LocalNode local, TransportLimits limits, FoundingProbe probe = default)
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, string> _failures = new(StringComparer.Ordinal);

    public NodePlatform Platform => local.Platform;

    /// <summary>Addresses that the cluster has named. The seeds may all be gone.</summary>
    public required Func<IEnumerable<string>> Learned { get; init; }

    public IEnumerable<string> Addresses => local.Seeds.Union(Learned());

    /// <summary>Adds to a reason for waiting why seeds did not answer in the last round.</summary>
    public string Explain(string reason) =>
        string.Join(". ", Addresses.Where(_failures.ContainsKey).Select(seed => $"No answer from {seed}: {_failures[seed]}").Prepend(reason));

    /// <summary>Asks all at once.</summary>
    /// <returns>The answers, by seed; a seed that did not answer is absent.</returns>
    /// <exception cref="DikeConfigurationException">A seed refuses this node.</exception>
    public async Task<IReadOnlyDictionary<string, FoundingAnswer>> AskAllAsync(CancellationToken cancellationToken)
    {
        var answers = new ConcurrentDictionary<string, FoundingAnswer>(StringComparer.Ordinal);
        await Task.WhenAll(Addresses.Select(async seed =>
        {
            if (await AskAsync(seed, cancellationToken).ConfigureAwait(false) is { } answer)
            {
                answers[seed] = answer;
                _failures.TryRemove(seed, out _);
            }
        })).ConfigureAwait(false);
        return answers;
    }

    private async Task<FoundingAnswer?> AskAsync(string seed, CancellationToken cancellationToken)
    {
        try
        {
            IConnection connection = await Platform.ConnectAsync(seed, limits, cancellationToken).ConfigureAwait(false);
            await using (connection.ConfigureAwait(false))
            {
                var receiver = new OutboundConnection(Platform);
                connection.Start(receiver);
                connection.Send(local.MakeHello(ConnectionRole.Founding));
                Frame hello = await receiver.HelloAnswer.WaitAsync(AskTimeout, Platform.Time, cancellationToken).ConfigureAwait(false);
                if (hello is Refused refused)
                {
                    string remedy = ProtocolRefusal.NamesUpgrade(refused.Reason) ? "" : " Correct Dike:Cluster:Name or Dike:Cluster:Seeds.";
                    throw Refusal.Configuration($"Seed {seed} refuses this node: {refused.Reason}.{remedy}");
                }

                connection.Send(FrameKind.FoundingProbe, probe.Write);
                byte[] body = await receiver.FoundingAnswer.WaitAsync(AskTimeout, Platform.Time, cancellationToken).ConfigureAwait(false);
                return FoundingAnswer.Read(body);
            }
        }
        catch (Exception error) when (error is SocketException or IOException or TimeoutException or InvalidFrameException)
        {
            // No answer: that says nothing about the seed's data, so it counts neither as empty nor as anything else.
            _failures[seed] = error.Message.TrimEnd('.');
            return null;
        }
    }
}
