using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// What waits for the shard. Any thread posts; whoever has the shard takes everything at once. Calls are bounded here, in number and in bytes, before they cost a
/// slot: a turn may be long. All else is bounded by the connections that carry it. Ends once: what is posted afterwards is dropped.
/// </summary>
/// <param name="maxCalls">The most calls that may wait.</param>
/// <param name="maxCallBytes">The most bytes of keys and arguments that they may hold, unless a single call is larger.</param>
internal sealed class ShardQueue(int maxCalls, long maxCallBytes = ShardQueue.DefaultMaxCallBytes)
{
    /// <summary>64 MiB: as much as a group lets wait for its decisions.</summary>
    public const long DefaultMaxCallBytes = 64 << 20;

    private readonly object _gate = new();
    private List<ShardInput> _waiting = new(256);
    private List<ShardInput> _taken = new(256);
    private long _turn;
    private int _calls;
    private long _callBytes;
    private bool _isEnded;

    // The queue at which this thread will look again by itself.
    [ThreadStatic]
    private static ShardQueue? s_watched;

    /// <summary>Gives the shard a turn on the calling thread if nobody has it; set by its loop. Without it <see cref="Work"/> wakes whoever waits.</summary>
    public Action? Worker { get; set; }

    /// <summary>Told by <see cref="Wake"/>, for a loop that has no thread to wait with.</summary>
    public Action? OnWake { get; set; }

    /// <summary>Bounds polls, here and in their groups.</summary>
    public OpenPolls Polls { get; init; } = new(maxCalls);

    /// <summary>Whether anything waits.</summary>
    public bool HasInputs
    {
        get
        {
            lock (_gate)
            {
                return _waiting.Count > 0;
            }
        }
    }

    /// <summary>The status for a refusal by <see cref="PostCall"/>. A stopping node is not overloaded: another member can serve.</summary>
    public static CallStatus StatusOf(string refusal) => refusal == CallResult.NodeStops ? CallStatus.NoQuorum : CallStatus.Overloaded;

    /// <summary>From now on the calling thread looks for inputs by itself before it ends its work: what it posts wakes nobody.</summary>
    public void Watch() => s_watched = this;

    /// <summary>It has ended it.</summary>
    public void Unwatch()
    {
        Invariant.Require(s_watched == this, "this thread looks at another queue");
        s_watched = null;
    }

    /// <summary>Posts an input and wakes the shard.</summary>
    public void Post(ShardInput input)
    {
        PostQuietly(input);
        if (s_watched != this)
        {
            Wake();
        }
    }

    /// <summary>Posts an input, and runs its turn on the calling thread if the loop is free.</summary>
    public void PostAndWork(ShardInput input)
    {
        PostQuietly(input);
        if (s_watched != this)
        {
            Work();
        }
    }

    /// <summary>Posts an input and wakes nobody: for a thread that calls <see cref="Work"/> when it has nothing more to post.</summary>
    public void PostQuietly(ShardInput input)
    {
        lock (_gate)
        {
            if (!_isEnded)
            {
                _waiting.Add(input);
            }
        }
    }

    /// <summary>Lets the shard have its turn, here if nobody has it.</summary>
    public void Work()
    {
        if (Worker is { } run)
        {
            run();
        }
        else
        {
            Wake();
        }
    }

    /// <summary>Wakes who waits for inputs.</summary>
    public void Wake()
    {
        OnWake?.Invoke();
        lock (_gate)
        {
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Posts a call as <see cref="PostQuietly"/> does, unless as many as allowed are waiting, or as large ones.</summary>
    /// <returns>Which limit it would break, or null: it is posted.</returns>
    public string? PostCall(CallReceived call)
    {
        long bytes = call.Call.Arguments.Length + ((long)call.Call.Key.Length * sizeof(char));
        lock (_gate)
        {
            if (call.Call.Poll is not null && !_isEnded)
            {
                _waiting.Add(call);
                return null;
            }

            string? limit = _isEnded ? CallResult.NodeStops
                : _calls >= maxCalls ? $"{_calls} calls wait for the next turn of this node, which is the limit Dike:Limits:MaxInFlight."
                : _calls > 0 && _callBytes + bytes > maxCallBytes ? $"Calls that wait for the next turn of this node hold {_callBytes} bytes, and {bytes} more would pass the limit of {maxCallBytes}."
                : call.Ticket.Budget?.Queue(_turn, bytes);
            if (limit is not null)
            {
                return limit;
            }

            _calls++;
            _callBytes += bytes;
            _waiting.Add(call);
            return null;
        }
    }

    /// <summary>Waits until something is there to be taken, or somebody calls <see cref="Wake"/>, at most <paramref name="timeoutMs"/>. False once ended.</summary>
    public bool Wait(int timeoutMs)
    {
        Invariant.Require(timeoutMs >= 0);
        lock (_gate)
        {
            if (_waiting.Count == 0 && !_isEnded && timeoutMs > 0)
            {
                Monitor.Wait(_gate, timeoutMs);
            }

            return !_isEnded;
        }
    }

    /// <summary>Takes all inputs. The list is valid until the next call, which must not come from two threads at once. Null once ended.</summary>
    public IReadOnlyList<ShardInput>? Take()
    {
        lock (_gate)
        {
            if (_isEnded)
            {
                return null;
            }

            (_taken, _waiting) = (_waiting, _taken);
            _waiting.Clear();
            _turn++;
            _calls = 0;
            _callBytes = 0;
            return _taken;
        }
    }

    public void End()
    {
        lock (_gate)
        {
            _isEnded = true;
            Monitor.Pulse(_gate);
        }
    }
}
