using Dike.Node.Groups.Poison;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>The handler that the shard's thread is in, readable from any thread. Written for each command: nothing is allocated, no clock is read, nobody is waited for.</summary>
/// <param name="onCostly">Told once of each command that has a large state checked behind it, with the bytes of that.</param>
/// <param name="hasClock">Without it no time passes, as a simulation needs it.</param>
internal sealed class RunningHandler(Action<HandlerCall, int>? onCostly = null, bool hasClock = false) : IHandlerNotes
{
    /// <summary>To export so much takes several times as long as all else that a node does for a command.</summary>
    public const int CostlyBytes = 16 << 10;

    private readonly HashSet<(string Machine, uint Method)> _costly = [];
    private HandlerCall _call;

    // Counts beginnings and ends: odd while a handler runs.
    private long _number;

    /// <summary>Which of all handlers runs or has run last; odd while it runs.</summary>
    public long Number => Volatile.Read(ref _number);

    /// <summary>The coarse clock, which is several times as quick to read. Most batches take none of its ticks and a few a whole one, so their sum is about right.</summary>
    public TimeSpan Now => new(hasClock ? Environment.TickCount64 * TimeSpan.TicksPerMillisecond : 0);

    public void Enter(in HandlerCall call)
    {
        Invariant.Require(_number % 2 == 0, $"handler {call} within {_call}");
        _call = call;
        Volatile.Write(ref _number, _number + 1);
    }

    public void Checked(int bytes)
    {
        Invariant.Require(_number % 2 != 0, $"a check of {bytes} bytes after the end of {_call}");
        if (bytes >= CostlyBytes && _costly.Add((_call.Machine.Name, _call.Method)))
        {
            onCostly?.Invoke(_call, bytes);
        }
    }

    public void Leave()
    {
        Invariant.Require(_number % 2 != 0, $"the end of {_call} for the second time");

        // What the next handler writes must not be seen under the number of this one.
        Volatile.Write(ref _number, _number + 1);
        Volatile.WriteBarrier();
    }

    /// <summary>The handler with this number if it still runs, else null.</summary>
    public HandlerCall? Find(long number)
    {
        HandlerCall call = _call;
        Interlocked.MemoryBarrier();
        return number % 2 != 0 && Number == number ? call : null;
    }
}
