using Dike.Node.Replicated;

namespace Dike.Node.Shards;

/// <summary>
/// Notices that a handler does not return. Counts its own looks instead of reading a clock: if the whole process stood still, the handler did not have that time either.
/// Not on the shard's thread, which is the one that hangs.
/// </summary>
/// <param name="running">What runs.</param>
/// <param name="patience">After how many looks a handler that still runs is named.</param>
internal sealed class HandlerWatch(RunningHandler running, int patience)
{
    private long _number;
    private int _looks;

    /// <summary>Looks once.</summary>
    /// <returns>The handler that has run for so many looks, once; else null.</returns>
    public HandlerCall? Look()
    {
        long number = running.Number;
        _looks = number == _number ? Math.Min(_looks + 1, patience + 1) : 0;
        _number = number;
        return _looks == patience ? running.Find(number) : null;
    }
}
