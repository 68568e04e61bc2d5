using Dike.Client;
using Dike.Node.Runtime;
using Microsoft.Extensions.Hosting;

namespace Dike.Node.Hosting;

/// <summary>Tells which calls belong to a host's startup. One that times out usually ends the process, and its node with it.</summary>
internal sealed class StartupCalls : IStartupCalls
{
    private const string BeforeRun = "Its node starts with the host, so a call that is awaited between Build and Run gets no answer. "
        + "Call from a BackgroundService, or after 'await app.StartAsync()'.";

    private const string HoldsRollout = "Its ring is created once every node has this build, and the host has not finished starting. "
        + "A call in StartAsync keeps the web server from listening, which stalls the rollout. Move the call to a BackgroundService.";

    // Background services and the code after StartAsync make their first calls when the host has already started.
    private static readonly TimeSpan Tail = TimeSpan.FromSeconds(2);

    // A background service may call while the web server still starts. Only a start that lasts this long is put down to the call.
    private static readonly TimeSpan LongestStart = TimeSpan.FromSeconds(5);

    // A server runs each request in a fresh execution context, so a request does not inherit this.
    private static readonly AsyncLocal<bool> IsFlowOfStart = new();

    private readonly CancellationToken _stopping;
    private readonly TimeProvider _time;
    private readonly Func<DeclaredRings?> _rings;
    private long _startedAt;

    public StartupCalls(IHostApplicationLifetime lifetime, DikeNodeOptions options, Func<DeclaredRings?> rings)
    {
        _stopping = lifetime.ApplicationStopping;
        _time = options.Platform.Time;
        _rings = rings;
        lifetime.ApplicationStarted.Register(() => Volatile.Write(ref _startedAt, _time.GetTimestamp()));
    }

    /// <summary>Whether the host has begun to start, so that its node is about to run.</summary>
    public required Func<bool> HasBegun { get; init; }

    public bool IsHostStopping => _stopping.IsCancellationRequested;

    public bool IncludeCaller => IsFlowOfStart.Value && (!HasStarted || _time.GetElapsedTime(_startedAt) < Tail);

    private bool HasStarted => Volatile.Read(ref _startedAt) != 0;

    /// <summary>Says that the calling code builds or starts a host. That also holds for what it awaits, or runs in the background.</summary>
    public static void MarkCaller() => IsFlowOfStart.Value = true;

    public string? RefuseEarlyCall() => HasBegun() ? null : BeforeRun;

    public string? RefuseHeldCall(TimeSpan age) => !HasStarted && age >= LongestStart ? HoldsRollout : null;

    public bool Hold(string ring) => _rings()?.IsPostponed(ring) == true;
}
