using Dike.Node.Directory;

namespace Dike.Node.Shards.Scaling;

/// <summary>
/// Spaces a node's attempts to hand a group's leadership over. A transfer that fails, or whose target loses the lead again, holds commands
/// up for an election timeout, so attempts that follow each other for one placement back off. Pure.
/// </summary>
/// <param name="pauseMs">The pause after a first attempt.</param>
internal sealed class TransferBackoff(long pauseMs)
{
    private const int MostDoublings = 6;

    private readonly Dictionary<int, Attempt> _last = [];

    /// <summary>Forgets the attempts for other members or another preferred leader, which say nothing about this placement.</summary>
    public void Follow(GroupPlacement placement)
    {
        if (_last.TryGetValue(placement.Group, out Attempt last)
            && (last.Configuration != placement.Configuration || last.Preferred != placement.Desired[0]))
        {
            _last.Remove(placement.Group);
        }
    }

    public bool Allows(int group, long nowMs) => !_last.TryGetValue(group, out Attempt last) || nowMs >= last.NotBeforeMs;

    public void NoteAttempt(GroupPlacement placement, long nowMs)
    {
        int doublings = 0;
        if (_last.TryGetValue(placement.Group, out Attempt last) && nowMs - last.NotBeforeMs <= pauseMs)
        {
            doublings = Math.Min(last.Doublings + 1, MostDoublings);
        }

        _last[placement.Group] = new Attempt(placement.Configuration, placement.Desired[0], nowMs + (pauseMs << doublings), doublings);
    }

    private readonly record struct Attempt(uint Configuration, string Preferred, long NotBeforeMs, int Doublings);
}
