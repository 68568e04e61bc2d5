using System.Collections.Immutable;
using Dike.Node.Shards;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>
/// Tells clients of each read that runs from one look of the <see cref="HandlerPatrol"/> to the next, and of its end. A read takes longer than
/// that to use up the stack or its time, so a client knows which of its calls must not go on to another node.
/// </summary>
internal sealed class RunningReadWatch(RunningHandler[] shards, Action<Frame> tellClients)
{
    private readonly RunningHandler[] _handlers = [.. shards, .. shards.Select(shard => shard.Procedure)];
    private readonly long[] _seen = new long[2 * shards.Length];
    private ImmutableArray<RunningRead> _told = [];

    public void Look()
    {
        ImmutableArray<RunningRead> reads = [];
        for (int place = 0; place < _handlers.Length; place++)
        {
            if (_handlers[place].Find(_seen[place]) is { } call && call.IsQuery())
            {
                reads = reads.Add(new RunningRead(call.Machine.Name, call.Method, RunningRead.MarkOf(call.Key)));
            }

            _seen[place] = _handlers[place].Number;
        }

        if (!reads.AsSpan().SequenceEqual(_told.AsSpan()))
        {
            _told = reads;
            tellClients(RunningRead.NoticeOf(reads));
        }
    }
}
