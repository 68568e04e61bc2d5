using Dike.Transport;

namespace Dike.Node.Network;

/// <summary>The pause between attempts: doubles from 25 ms to a longest one, with up to half of it at random, so that nodes that lost each other together do not return together.</summary>
internal sealed class Backoff(int longestMs, NodePlatform platform)
{
    private const int FirstMs = 25;

    private int _pauseMs = FirstMs;

    /// <summary>Waits; ends early, without an exception, when cancelled.</summary>
    public async Task WaitAsync(bool wasLinked, CancellationToken cancellationToken)
    {
        _pauseMs = wasLinked ? FirstMs : Math.Min(longestMs, _pauseMs * 2);
        int jitterMs = (int)(platform.NextRandom() % (ulong)(_pauseMs / 2));
        TimeSpan pause = TimeSpan.FromMilliseconds(_pauseMs + jitterMs);
        await PinnedFlow.DelayAsync(pause, platform.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
