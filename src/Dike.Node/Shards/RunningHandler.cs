using Dike.Node.Groups.Poison;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>The handler that the shard's thread is in, readable from any thread. Written for each command: nothing is allocated, no clock is read, nobody is waited for.</summary>
internal sealed class RunningHandler : IHandlerNotes
{
    private HandlerCall _call;

    // Counts beginnings and ends: odd while a handler runs.
    private long _number;

    /// <summary>Which of all handlers runs or has run last; odd while it runs.</summary>
    public long Number => Volatile.Read(ref _number);

    public void Enter(in HandlerCall call)
    {
        Invariant.Require(_number % 2 == 0, $"handler {call} within {_call}");
        _call = call;
        Volatile.Write(ref _number, _number + 1);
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
