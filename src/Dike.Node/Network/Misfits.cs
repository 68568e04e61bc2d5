using System.Collections.Concurrent;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>The members whose contracts did not fit this node's when they last said Hello. That is mutual, so they refuse this node, too. Safe from any thread.</summary>
internal sealed class Misfits(LocalNode local)
{
    private readonly ConcurrentDictionary<string, string> _reasons = new(StringComparer.Ordinal);

    /// <summary>Why this node can be part of no majority, or null. One misfit among three does not count: that one is the node to blame.</summary>
    public string? Isolation =>
        _reasons.Where(pair => local.NodeNames.Contains(pair.Key)).ToArray() is [var first, ..] all
        && 2 * all.Length > local.NodeNames.Count() ? first.Value : null;

    /// <param name="hello">What anybody has said.</param>
    /// <param name="isRefused">Whether that was refused, for whatever reason.</param>
    public void Note(Hello hello, bool isRefused)
    {
        if (hello.Role != ConnectionRole.Peer || local.Membership is not { } membership || hello.ClusterId != membership.ClusterId
            || !local.NodeNames.Contains(hello.NodeName))
        {
            return;
        }

        if (isRefused && HandshakeRule.RefuseContracts(hello, local) is { } reason)
        {
            _reasons[hello.NodeName] = reason;
        }
        else
        {
            _reasons.TryRemove(hello.NodeName, out _);
        }
    }
}
