using System.Collections.Immutable;

namespace Dike.Workflows;

/// <summary>Carries a <see cref="SuspendedRun"/> from a replica's cache into one command, and the next one back.</summary>
/// <param name="cached">What the key's last command has left, or null.</param>
/// <param name="leastSteps">The replica keeps no run with fewer steps.</param>
internal sealed class RunHandover(SuspendedRun? cached, int leastSteps)
{
    private SuspendedRun? _cached = cached;

    public int LeastSteps => leastSteps;

    /// <summary>Null unless the command has stored a history that a later command can continue.</summary>
    public SuspendedRun? Left { get; set; }

    /// <summary>The run that has written these bytes, or null. It is given out once, because a command changes it even if it then fails.</summary>
    public SuspendedRun? Take(ImmutableArray<byte> stored)
    {
        if (_cached is not { } run || !run.Fits(stored))
        {
            return null;
        }

        _cached = null;
        return run;
    }
}
