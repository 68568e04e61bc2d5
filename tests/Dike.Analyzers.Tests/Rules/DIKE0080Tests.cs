using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0080Tests
{
    [Fact]
    public Task FaultyEffect_HasOneDiagnostic_AndItsCallerCompiles() => MarkedLines.AssertAsync(Verify.InMachine("""
        [Command] public void Go(CommandContext c) { c.Start(this).A(); c.Start(this).B(); c.Start(this).C(); c.Start(this).E(); }
        [Effect] Task A() => null!; // DIKE0080 make it static
        [Effect] static async void B() => await Task.Yield(); // DIKE0080 must return Task
        [Effect] static Task C(CommandContext c) => null!; // DIKE0080 take an EffectContext
        [Effect, Command] public void D() { } // DIKE0080 also marked
        [Effect(Result = "None")] static Task<int> E() => null!; // DIKE0080 void None(EffectResult<int> result)
        [Effect(Result = nameof(Done))] static Task<long> F() => null!; // DIKE0080 must take one EffectResult<long>
        [Effect(Result = nameof(Done))] static Task G() => null!; // DIKE0080 must take one EffectResult,
        [Effect(Result = nameof(Open))] static Task H() => null!; // DIKE0080 Internal = true
        [Effect(Result = nameof(Twin))] static Task<int> I() => null!; // DIKE0080 several
        [Effect(Result = nameof(Opaque))] static Task<object> J() => null!;
        [Effect] static Task K<T>() => null!; // DIKE0013 generic
        [Effect] static Task L(ILogger logger) => null!; // DIKE0012 effect.Services
        [Effect("Go")] static Task M() => null!; // DIKE0013 [Effect("Go2")]
        [Command(Internal = true)] void Done(EffectResult<int> r) { }
        [Command] public void Open(EffectResult r) { }
        [Command(Internal = true)] void Twin(EffectResult r) { }
        [Command("twin", Internal = true)] void Twin(EffectResult<int> r) { }
        [Command(Internal = true)] void Opaque(EffectResult<object> r) { } // DIKE0012
        static class Mail { [Effect] static Task Send() => null!; } // DIKE0068
        """));

    [Fact]
    public Task Options_MustBeInRange() => MarkedLines.AssertAsync(Verify.InMachine("""
        [Effect(Timeout = "24d", RetryDelay = " 1.5 Sec", MaxRetryDelay = "00:05:00", GiveUpAfter = "365 days")] static Task A() => null!;
        [Effect(GiveUpAfter = null, Result = null, MaxConcurrency = 65_536)] static Task B() => null!;
        [Effect(Timeout = "577h")] static Task C() => null!; // DIKE0080 24 days
        [Effect(Timeout = "30")] static Task D() => null!; // DIKE0080 Timeout is '30'
        [Effect(Timeout = null!)] static Task E() => null!; // DIKE0080 above zero
        [Effect(RetryDelay = "0s")] static Task F() => null!; // DIKE0080 RetryDelay
        [Effect(MaxRetryDelay = "-00:00:01")] static Task G() => null!; // DIKE0080 MaxRetryDelay
        [Effect(GiveUpAfter = "1h30m")] static Task H() => null!; // DIKE0080 GiveUpAfter
        [Effect(GiveUpAfter = "99999999999999999999999d")] static Task I() => null!; // DIKE0080 GiveUpAfter
        [Effect(MaxConcurrency = 0)] static Task J() => null!; // DIKE0080 1 to 65,536
        [Effect(MaxConcurrency = 65_537)] static Task K() => null!; // DIKE0080 1 to 65,536
        [Effect(RateLimitPerNode = "10/s")] static Task L() => null!;
        [Effect(RateLimitPerNode = "100 / 5 min")] static Task M() => null!;
        [Effect(RateLimitPerNode = null)] static Task N() => null!;
        [Effect(RateLimitPerNode = "10")] static Task O() => null!; // DIKE0080 a count and a period
        [Effect(RateLimitPerNode = "0/s")] static Task P() => null!; // DIKE0080 a count and a period
        [Effect(RateLimitPerNode = "10/")] static Task Q() => null!; // DIKE0080 a count and a period
        """));

    [Fact]
    public Task AttemptsAndHeartbeats_MustBeInRange() => MarkedLines.AssertAsync(Verify.InMachine("""
        [Effect(MaxAttempts = 1, HeartbeatTimeout = "24d")] static Task A() => null!;
        [Effect(MaxAttempts = int.MaxValue, HeartbeatTimeout = null)] static Task B() => null!;
        [Effect(MaxAttempts = 0)] static Task C() => null!; // DIKE0080 MaxAttempts
        [Effect(MaxAttempts = -1)] static Task D() => null!; // DIKE0080 MaxAttempts
        [Effect(HeartbeatTimeout = "0s")] static Task E() => null!; // DIKE0080 HeartbeatTimeout
        [Effect(HeartbeatTimeout = "30")] static Task F() => null!; // DIKE0080 HeartbeatTimeout is '30'
        [Effect(HeartbeatTimeout = "577h")] static Task G() => null!; // DIKE0080 24 days
        """));
}
