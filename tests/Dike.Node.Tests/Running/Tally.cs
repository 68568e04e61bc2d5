using Microsoft.Extensions.DependencyInjection;

namespace Dike.Node.Tests.Running;

/// <summary>A machine for tests of whole nodes: a sum per key, replies with delegates, and a handler that fails.</summary>
[StateMachine]
public sealed partial class Tally
{
    private long _sum;
    private Deferred<long> _waiting;

    [Command]
    public Reply<long> Add(long n) => Reply.With(_sum += n);

    [Command]
    public Reply<long> AddPadded(long n, byte[] padding) => Reply.With(_sum += padding is null ? 0 : n);

    [Command]
    public Reply<long> Reject() => Reply.Reject<long>("never", "this command is always rejected");

    [Command]
    public Reply<string> AddAndAsk(long n)
    {
        _sum += n;
        long sum = _sum;
        return Reply.From(async reply => await reply.Services.GetRequiredService<IOracle>().AnswerAsync(sum));
    }

    [Command]
    public Reply<long> AddAndTell(long n)
    {
        _sum += n;
        long sum = _sum;
        return Reply.With(sum).Then(async reply => await reply.Services.GetRequiredService<IOracle>().AnswerAsync(sum));
    }

    /// <summary>Answers when a timer has run.</summary>
    [Command]
    public Reply<long> AddSlowly(long n, TimeSpan delay, CommandContext context)
    {
        _sum += n;
        Reply<long> later = Reply.Defer<long>(out _waiting);
        context.After(this, delay).Answer();
        return later;
    }

    [Command]
    public void Answer(CommandContext context)
    {
        context.Complete(_waiting, _sum);
        context.After(this, TimeSpan.Zero).Reject();
    }

    /// <summary>What no replica can get over: not a result, but the end of the group.</summary>
    [Command]
    public Reply<long> Exhaust() => throw new TypeLoadException("planted by the test");

    /// <summary>Does not return until the test says so.</summary>
    [Command]
    public Reply<long> Hang() => Reply.With(Hanging.Wait(_sum));

    [Query]
    public long Read() => _sum;
}

/// <summary>What a handler must never wait for.</summary>
public static class Hanging
{
    private static readonly ManualResetEventSlim End = new();

    public static long Wait(long sum)
    {
        End.Wait(TestCluster.Bound);
        return sum;
    }

    public static void Release() => End.Set();
}

/// <summary>A service that reply delegates ask for.</summary>
public interface IOracle
{
    Task<string> AnswerAsync(long sum);
}
