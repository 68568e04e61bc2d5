using Dike.Node.Diagnostics;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Runtime;

/// <summary>Looks once per heartbeat interval whether a handler of this node does not return, and names it in the log when it has run for the election timeout.</summary>
internal sealed class HandlerPatrol(string node, RunningHandler[] running, TimeSpan interval, TimeSpan electionTimeout, ILogger logger)
    : IAsyncDisposable
{
    private readonly HandlerWatch[] _watches = [.. running.Select(one => new HandlerWatch(one, (int)Math.Ceiling(electionTimeout / interval)))];
    private readonly ManualResetEvent _stop = new(false);
    private Task _looking = Task.CompletedTask;

    /// <summary>On a thread of its own: one of the pool spins after each look, which took a node under load a tenth of its time.</summary>
    public void Start() => _looking = Task.Factory.StartNew(Look, CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously, TaskScheduler.Default);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _stop.Set();
        await _looking.ConfigureAwait(false);
        _stop.Dispose();
    }

    private void Look()
    {
        while (!_stop.WaitOne(interval))
        {
            foreach (HandlerCall call in _watches.Select(watch => watch.Look()).OfType<HandlerCall>())
            {
                string method = call.Machine.Find(call.Method)?.Name ?? call.Method.ToString("x8", null);
                NodeLog.HandlerHangs(
                    logger, node, call.Machine.Name, method, call.Key, call.Slot, call.Group.Group.Value, call.Group.Ring, call.Group.Partition, electionTimeout);
            }
        }
    }
}
