using System.Diagnostics;
using System.Runtime.InteropServices;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>The handler that the shard's thread is in, readable from any thread. Written for each command: nothing is allocated, no clock is read, nobody is waited for.</summary>
/// <param name="onCostly">Told once of each command that has a large state checked behind it, with the bytes of that.</param>
/// <param name="onDifference">Told once of each command that comes to something else on a restored copy. Without it none is rehearsed.</param>
/// <param name="hasClock">Without it no time passes, as a simulation needs it.</param>
internal sealed class RunningHandler(Action<HandlerCall, int>? onCostly = null, Action<HandlerCall, string>? onDifference = null, bool hasClock = false) : IHandlerNotes
{
    /// <summary>To export so much takes several times as long as all else that a node does for a command.</summary>
    public const int CostlyBytes = 16 << 10;

    /// <summary>So many calls of each command are all rehearsed: that is what a developer's first runs and most tests have.</summary>
    public const int FirstRehearsals = 64;

    /// <summary>From then on one of so many is, which adds some thousandths to the time of such commands. A prime, so that callers who take turns do not have it fall on one of them alone.</summary>
    public const int CallsPerRehearsal = 1_021;

    private const long Told = -1;

    private readonly HashSet<(string Machine, uint Method)> _costly = [];
    private readonly Dictionary<(MachineContract Machine, uint Method), long> _calls = [];
    private HandlerCall _call;

    // Counts beginnings and ends: odd while a handler runs.
    private long _number;

    /// <summary>Which of all handlers runs or has run last; odd while it runs.</summary>
    public long Number => Volatile.Read(ref _number);

    /// <summary>The coarse clock, which is several times as quick to read. Most batches take none of its ticks and a few a whole one, so their sum is about right.</summary>
    public TimeSpan Now => new(hasClock ? Environment.TickCount64 * TimeSpan.TicksPerMillisecond : 0);

    /// <summary>False for an apply shard between its rounds: a handler would then run on the node's loop.</summary>
    public bool IsAllowed { get; set; } = true;

    public TimeSpan PreciseNow => hasClock ? Stopwatch.GetElapsedTime(0) : TimeSpan.Zero;

    /// <summary>The procedure that the thread is in. It may be slow or hang although each of its steps is quick.</summary>
    public RunningHandler Procedure => LazyInitializer.EnsureInitialized(ref field, static () => new RunningHandler());

    IHandlerNotes IHandlerNotes.OfProcedures => Procedure;

    public void Enter(in HandlerCall call)
    {
        Invariant.Require(IsAllowed, $"handler {call} outside its shard");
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

    public bool WantsRehearsal()
    {
        Invariant.Require(_number % 2 != 0, $"a rehearsal after the end of {_call}");
        if (onDifference is null)
        {
            return false;
        }

        ref long calls = ref CollectionsMarshal.GetValueRefOrAddDefault(_calls, (_call.Machine, _call.Method), out _);
        return calls != Told && (++calls <= FirstRehearsals || calls % CallsPerRehearsal == 0);
    }

    public void Differs(string difference)
    {
        Invariant.Require(_number % 2 != 0, $"a copy that {difference} after the end of {_call}");
        _calls[(_call.Machine, _call.Method)] = Told;
        onDifference!(_call, difference);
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
