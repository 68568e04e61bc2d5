using System.Collections.Concurrent;

namespace Dike.Node.Tests.Running;

/// <summary>A counter whose handlers can be held at a <see cref="HandlerGate"/>.</summary>
[StateMachine]
public sealed partial class Turnstile
{
    private long _count;

    [Command]
    public long Add(string gate) => HandlerGate.Pass(gate, ++_count);

    [Query]
    public long Read(string gate) => HandlerGate.Pass(gate, _count);
}

/// <summary>Holds the first handler that names it, until it is disposed.</summary>
public sealed class HandlerGate : IDisposable
{
    private static readonly ConcurrentDictionary<string, HandlerGate> Closed = new();
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _opened = new();

    public HandlerGate() => Closed[Name] = this;

    public string Name { get; } = Guid.NewGuid().ToString();

    public Task Reached => _reached.Task.WaitAsync(TestCluster.Bound);

    public static long Pass(string name, long value)
    {
        if (Closed.TryRemove(name, out HandlerGate? gate))
        {
            gate._reached.SetResult();
            gate._opened.Task.Wait(4 * TestCluster.Bound);
        }

        return value;
    }

    public void Dispose() => _opened.TrySetResult();
}
