using Dike.Node.Diagnostics;
using Dike.Node.Identity;
using Dike.Node.Network;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Founding;

/// <summary>
/// A member whose journal is damaged. What it has voted may be in the part that is lost, so it must not go on voting as who it was; but it may come back as a learner of the groups concerned, or with nothing as a new
/// incarnation, once the others can do without what it gives up. Asks them until they can: were two of three damaged, each would otherwise give up the votes that the other needs.
/// </summary>
internal sealed class DamagedMember(LocalNode local, ClusterMembership membership, SeedPoll seeds, ILogger logger)
{
    private const int LongestPauseMs = 500;

    /// <summary>Ends when the others can do without this node's data, and have been able to for a while.</summary>
    /// <param name="patience">That while: longer than a leader may be believed in that is gone.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="OperationCanceledException">The waiting was ended.</exception>
    /// <exception cref="DikeConfigurationException">A seed refuses this node.</exception>
    public async Task WaitUntilSparedAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        var backoff = new Backoff(LongestPauseMs, seeds.Platform);
        string said = "";
        long? since = null;
        while (true)
        {
            IReadOnlyDictionary<string, FoundingAnswer> answers = await seeds.AskAllAsync(cancellationToken).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            string? need = NeedOf(local.Identity.Name, membership, answers.Values, local.NodeNames);
            if (need is null && seeds.Platform.Time.GetElapsedTime(since ??= seeds.Platform.Time.GetTimestamp()) >= patience)
            {
                return;
            }

            if (need is not null)
            {
                since = null;
                need = seeds.Explain(need);
                local.WaitsFor = $"its data is damaged, and the other nodes cannot do without it: {need}";
                if (need != said)
                {
                    NodeLog.DamagedWaiting(logger, local.Identity.Name, said = need);
                }
            }

            await backoff.WaitAsync(wasLinked: false, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Why the others cannot do without a member's data, as far as they have answered; null if all of them say that they can.</summary>
    /// <param name="self">The member.</param>
    /// <param name="membership">The cluster.</param>
    /// <param name="answers">What the seeds have answered.</param>
    /// <param name="nodes">The cluster's nodes. Default: its founders.</param>
    public static string? NeedOf(string self, ClusterMembership membership, IEnumerable<FoundingAnswer> answers, IEnumerable<string>? nodes = null)
    {
        Dictionary<string, FoundingAnswer> others = answers
            .Where(answer => answer.Membership?.ClusterId == membership.ClusterId)
            .DistinctBy(answer => answer.Node)
            .ToDictionary(answer => answer.Node, StringComparer.Ordinal);
        foreach (string node in nodes ?? membership.Members.Select(one => one.Node))
        {
            if (node == self)
            {
                continue;
            }

            if (!others.TryGetValue(node, out FoundingAnswer? answer))
            {
                return $"'{node}' does not answer as a member";
            }

            if (answer.Need is not null)
            {
                return $"'{node}' says: {answer.Need}";
            }
        }

        return null;
    }
}
