using System.Diagnostics;
using Dike.Client;
using Dike.Node.Diagnostics;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Replies;

/// <summary>
/// Runs reply delegates on the thread pool, each at most once and in a scope of the host's services. What a delegate throws is logged and, if the caller
/// waits for its value, reported; it never reaches the state. Called by the shard.
/// </summary>
internal sealed class ReplyRunner(
    string node, IServiceProvider? services, ILoggerFactory loggers, ILogger logger, ShardQueue queue, CancellationToken stopping) : IReplyRunner
{
    /// <summary>Time for a caller that the hand-over sent to the new leader to come back for its computed value.</summary>
    private const int FetchMs = 250;
    private const int PollMs = 10;

    private readonly IServiceProvider _services = services ?? NoServices.Instance;
    private int _running;
    private long _fetchedByMs = long.MinValue;

    public required NodePlatform Platform { get; init; }

    public required NodeTelemetry Telemetry { get; init; }

    /// <summary>Writes the lines of handlers, for which a planned stop waits too.</summary>
    public required HandlerLogWriter Lines { get; init; }

    /// <summary>Whether any delegate is running, or any line is not written yet.</summary>
    public bool IsBusy => Volatile.Read(ref _running) > 0 || Lines.IsBusy;

    /// <inheritdoc/>
    public void Run(GroupId group, ReplyWork work)
    {
        Interlocked.Increment(ref _running);
        _ = Platform.RunAsync(() => RunAsync(group, work));
    }

    /// <summary>Waits for running delegates before a planned stop, because no other node can run them.</summary>
    public async Task DrainAsync(TimeSpan patience)
    {
        long deadlineMs = Platform.MonotonicMs + (long)patience.TotalMilliseconds;
        while (Platform.MonotonicMs is long now && now < deadlineMs && (IsBusy || now < Volatile.Read(ref _fetchedByMs)))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(PollMs), Platform.Time, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task RunAsync(GroupId group, ReplyWork work)
    {
        bool isReported = work.Computation is null;
        using Activity? span = Telemetry.StartReply(group.Value, work.CommandId, work.Machine);
        try
        {
            AsyncServiceScope? scope = _services.GetService<IServiceScopeFactory>()?.CreateAsyncScope();
            try
            {
                var context = new ReplyContext(scope?.ServiceProvider ?? _services, work.Key, work.CommandId, loggers.CreateLogger(work.Machine), stopping);
                HandlerLogger.UseInReply(context.Logger);
                if (work.Computation is not null)
                {
                    byte[] value = await work.Computation.RunAsync(context).ConfigureAwait(false);
                    isReported = true;
                    Volatile.Write(ref _fetchedByMs, Platform.MonotonicMs + FetchMs);
                    queue.Post(new ReplyEnded(group, work.CommandId, value, null));
                }

                await work.Tail.RunThenAsync(context).ConfigureAwait(false);
            }
            finally
            {
                if (scope is { } opened)
                {
                    await opened.DisposeAsync().ConfigureAwait(false);
                }
            }
        }
#pragma warning disable CA1031 // User code may throw anything; the command was applied, so all there is to do is to say so.
        catch (Exception error)
#pragma warning restore CA1031
        {
            Instrumentation.SetError(span, error.GetType().FullName);
            Telemetry.Find(group.Value)?.Activity.Exceptions.Add("(reply delegate)", work.Key, error);
            NodeLog.ReplyFailed(logger, node, work.CommandId, work.Machine, error);
            if (!isReported)
            {
                queue.Post(new ReplyEnded(group, work.CommandId, null, $"{error.GetType().FullName}: {error.Message}"));
            }
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    /// <summary>What delegates see if the host gave no services.</summary>
    internal sealed class NoServices : IServiceProvider
    {
        public static NoServices Instance { get; } = new();

        public object? GetService(Type serviceType) => null;
    }
}
