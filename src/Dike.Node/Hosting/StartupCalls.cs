using Dike.Client;
using Dike.Node.Runtime;
using Microsoft.Extensions.Hosting;

namespace Dike.Node.Hosting;

/// <summary>Tells which calls belong to a host's startup. One that times out usually ends the process, and its node with it.</summary>
internal sealed class StartupCalls : IStartupCalls
{
    // Background services and the code after StartAsync make their first calls when the host has already started.
    private static readonly TimeSpan Tail = TimeSpan.FromSeconds(2);

    private readonly CancellationToken _stopping;
    private readonly TimeProvider _time;
    private readonly Func<DeclaredRings?> _rings;
    private long _startedAt;

    public StartupCalls(IHostApplicationLifetime lifetime, TimeProvider time, Func<DeclaredRings?> rings)
    {
        _stopping = lifetime.ApplicationStopping;
        _time = time;
        _rings = rings;
        lifetime.ApplicationStarted.Register(() => Volatile.Write(ref _startedAt, time.GetTimestamp()));
    }

    public bool IsHostStopping => _stopping.IsCancellationRequested;

    private bool HasStarted => Volatile.Read(ref _startedAt) != 0;

    public bool Include(TimeSpan age) => !HasStarted || _time.GetElapsedTime(_startedAt) - age < Tail;

    public bool Hold(string ring, TimeSpan age)
    {
        if (!Include(age) || _rings() is not { } rings || !rings.IsPostponed(ring))
        {
            return false;
        }

        rings.HoldsHostStart = !HasStarted;
        return true;
    }
}
