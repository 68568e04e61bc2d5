using Dike.Node.Diagnostics;
using Dike.Node.Identity;
using Dike.Node.Network;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Founding;

/// <summary>
/// Asks the configured seeds who is there, again and again, until <see cref="FoundingRule"/> says that there is a cluster, and writes its membership.
/// Crash-safe at each step: whoever has written the membership answers with it, whoever has not asks again.
/// </summary>
internal sealed class Founder(LocalNode local, NodeFiles files, SeedPoll seeds, ILogger logger)
{
    private const int LongestPauseMs = 200;

    /// <summary>Seeds normally start within this time of each other. A longer wait is worth telling the operator.</summary>
    private static readonly TimeSpan UsualWait = TimeSpan.FromSeconds(10);

    /// <summary>Runs until this node belongs to a cluster.</summary>
    /// <returns>The membership, durable.</returns>
    /// <exception cref="DikeConfigurationException">This node is refused.</exception>
    /// <exception cref="IOException">The membership could not be written.</exception>
    public async Task<ClusterMembership> RunAsync(CancellationToken cancellationToken)
    {
        var backoff = new Backoff(LongestPauseMs, seeds.Platform);
        long start = seeds.Platform.Time.GetTimestamp();
        (string Reason, LogLevel Level) said = ("", LogLevel.Debug);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            FoundingDecision decision = await DecideAsync(cancellationToken).ConfigureAwait(false);
            LogLevel level = seeds.Platform.Time.GetElapsedTime(start) < UsualWait ? LogLevel.Debug : LogLevel.Information;
            switch (decision)
            {
                case FoundingDecision.Adopt adopt:
                    files.Found(adopt.Membership);
                    NodeLog.Adopted(logger, local.Identity.Name, adopt.Membership.ToString());
                    return adopt.Membership;
                case FoundingDecision.Rejoin rejoin:
                    // First what it may not forget, then what makes it a member: a crash in between leaves a node that asks again.
                    Roster.Adopt(files.Directory, rejoin.Roster);
                    files.Found(rejoin.Membership);
                    NodeLog.Rejoined(logger, local.Identity.Name, local.Identity.Incarnation, rejoin.Membership.ToString());
                    return rejoin.Membership;
                case FoundingDecision.Join join:
                    if (files.Membership is null)
                    {
                        files.Found(join.Membership);
                    }

                    ClusterLog.Joined(logger, local.Identity.Name, local.ClusterName, local.Exchanger!.Maps.Current!.Layout.Nodes.Length);
                    return join.Membership;
                case FoundingDecision.Found found:
                    // Version 4 GUIDs carry 122 bits of the system's random source: two clusters never share an id.
                    var membership = new ClusterMembership(local.Platform.NewGuid(), local.ClusterName, found.Members);
                    files.Found(membership);
                    NodeLog.Founded(logger, local.Identity.Name, membership.ToString());
                    return membership;
                case FoundingDecision.Refuse refuse:
                    throw Refusal.Configuration(refuse.Reason);
                case FoundingDecision.Wait wait when (seeds.Explain(wait.Reason), level) != said:
                    said = (local.WaitsFor = seeds.Explain(wait.Reason), level);
                    NodeLog.Waiting(logger, level, local.Identity.Name, said.Reason);
                    break;
                default:
                    break; // Still waiting for the same: nothing new to say.
            }

            await backoff.WaitAsync(wasLinked: false, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<FoundingDecision> DecideAsync(CancellationToken cancellationToken)
    {
        // A member comes here only if it has lost its map.
        FoundingDecision decision = files.Membership is { } known
            ? new FoundingDecision.Join(known)
            : FoundingRule.Decide(
                local.Identity, local.ClusterName, [.. seeds.Addresses], await seeds.AskAllAsync(cancellationToken).ConfigureAwait(false));
        ClusterMembership? cluster = (decision as FoundingDecision.Join)?.Membership ?? (decision as FoundingDecision.Rejoin)?.Membership;
        return cluster is not null && await new Joiner(local, seeds).TryAsync(cluster, cancellationToken).ConfigureAwait(false) is { } reason
            ? new FoundingDecision.Wait(reason)
            : decision;
    }
}
