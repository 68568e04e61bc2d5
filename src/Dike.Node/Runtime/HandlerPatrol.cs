using Dike.Node.Diagnostics;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Storage;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Runtime;

/// <summary>Checks the running handlers once per heartbeat interval, and logs one first as slow and later as hung.</summary>
internal sealed class HandlerPatrol(
    string node, RunningHandler[] running, TimeSpan interval, TimeSpan electionTimeout, ILogger logger, TimeSpan grace = default) : IAsyncDisposable
{
    /// <summary>In election timeouts. On a busy host, the JIT compiler alone can hold a handler's first call for several.</summary>
    private const int HungAfter = 20;

    private readonly HandlerWatch[] _slow = Watch(running, (grace + electionTimeout) / interval);
    private readonly HandlerWatch[] _hung = Watch(running, (grace + (HungAfter * electionTimeout)) / interval);
    private readonly ManualResetEvent _stop = new(false);
    private Task _looking = Task.CompletedTask;

    /// <summary>Also called in each interval, on the patrol's thread.</summary>
    public Action? OnLook { get; init; }

    /// <summary>On a thread of its own: one of the pool spins after each look, which took a node under load a tenth of its time.</summary>
    public void Start() => _looking = Task.Factory.StartNew(Look, CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously, TaskScheduler.Default);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _stop.Set();
        await _looking.ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>One check of all handlers.</summary>
    public void LookOnce()
    {
        // An operator can do nothing about a slow command of Dike's own directory.
        foreach (HandlerCall call in Overdue(_slow).Where(call => call.Group.Group != GroupId.Directory))
        {
            NodeLog.HandlerIsSlow(logger, node, call.Machine.Name, call.MethodName(), call.Key, call.Group.Ring, grace + electionTimeout);
        }

        foreach (HandlerCall call in Overdue(_hung))
        {
            NodeLog.HandlerHangs(
                logger, node, call.Machine.Name, call.MethodName(), call.Key, call.Slot, call.Group.Group.Value, call.Group.Ring,
                call.Group.Partition, grace + (HungAfter * electionTimeout));
        }
    }

    private static HandlerWatch[] Watch(RunningHandler[] handlers, double looks) =>
        [.. handlers.Concat(handlers.Select(one => one.Procedure)).Select(one => new HandlerWatch(one, (int)Math.Ceiling(looks)))];

    private static IEnumerable<HandlerCall> Overdue(HandlerWatch[] watches) => watches.Select(watch => watch.Look()).OfType<HandlerCall>();

    private void Look()
    {
        while (!_stop.WaitOne(interval))
        {
            LookOnce();
            OnLook?.Invoke();
        }
    }
}
