using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.Errors;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dike.AspNetCore.Streams;

/// <summary>A server-sent event. Without data it only sets the id, and without that it is a comment.</summary>
internal readonly record struct StreamFrame(string? Name, string? Id, ReadOnlyMemory<byte> Data)
{
    /// <summary>Whether the whole stream ends after it, so that the caller reconnects and passes the route's policy again.</summary>
    public bool IsLast { get; init; }
}

/// <summary>Writes the frames of several sources to one response. A slow caller holds the sources up, so nothing piles up for it.</summary>
internal sealed class StreamPump(HttpContext http)
{
    public const string ContentType = "text/event-stream";
    public const string Problem = "problem";

    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LongestSignIn = TimeSpan.FromDays(1);

    private readonly Channel<StreamFrame> _frames = Channel.CreateBounded<StreamFrame>(1);
    private readonly TimeProvider _time = http.RequestServices.GetService<TimeProvider>() ?? TimeProvider.System;
    private bool _hasStarted;
    private int _open;
    private bool _isPolicyDue;

    public async Task RunAsync(List<IAsyncEnumerable<StreamFrame>> sources)
    {
        CancellationToken stopping = http.RequestServices.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        using var expiry = new CancellationTokenSource(SignedInFor(), _time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, stopping, expiry.Token);
        using var cutOff = new CancellationTokenSource();
        using ITimer keepAlive = _time.CreateTimer(_ => Tick(), null, KeepAlive, KeepAlive);
        _open = sources.Count;
        Task reading = Task.WhenAll(sources.ConvertAll(source => ReadAsync(source, end.Token)));
        try
        {
            await foreach (StreamFrame frame in _frames.Reader.ReadAllAsync(end.Token).ConfigureAwait(false))
            {
                if (Interlocked.Exchange(ref _isPolicyDue, false) && !await IsStillAdmittedAsync().ConfigureAwait(false))
                {
                    // A browser reconnects, and gets the policy's own answer.
                    break;
                }

                Write(frame);
                await FlushAsync(cutOff, end.Token).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (end.IsCancellationRequested && error is OperationCanceledException or DikeException)
        {
            // A browser reconnects after a stream that just ends.
        }
        catch (Exception error) when (error is DikeException { IsTransient: true }
            || (_hasStarted && error is DikeException or InvalidRequestException or AppCodeException))
        {
            // A browser never reconnects after an error status, so an outage gets none.
            Write(new StreamFrame(Problem, null, JsonLine.Of(ProblemOf(error))));
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await reading.ConfigureAwait(false);
        }

        Start();
    }

    /// <summary>A busy stream has no room for the comment and needs none, but its policy is due all the same.</summary>
    private void Tick()
    {
        Volatile.Write(ref _isPolicyDue, true);
        _frames.Writer.TryWrite(default);
    }

    private async Task<bool> IsStillAdmittedAsync() =>
        await KeyPolicy.OfAsync(http).ConfigureAwait(false) is not { } policy || await policy.StillAdmitsAsync().ConfigureAwait(false);

    /// <summary>The server resets the connection when a flush is cancelled. So the end cancels only a flush that waits for a slow caller.</summary>
    private async ValueTask FlushAsync(CancellationTokenSource cutOff, CancellationToken end)
    {
        ValueTask<FlushResult> flush = http.Response.BodyWriter.FlushAsync(cutOff.Token);
        using CancellationTokenRegistration waiting = flush.IsCompleted ? default : end.Register(cutOff.Cancel);
        await flush.ConfigureAwait(false);
    }

    /// <summary>A request is authenticated once, so the caller must come back when its cookie or token expires.</summary>
    private TimeSpan SignedInFor() => http.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult?.Properties?.ExpiresUtc is { } expires
        ? TimeSpan.FromTicks(Math.Clamp((expires - _time.GetUtcNow()).Ticks, KeepAlive.Ticks, LongestSignIn.Ticks))
        : Timeout.InfiniteTimeSpan;

    private async Task ReadAsync(IAsyncEnumerable<StreamFrame> source, CancellationToken token)
    {
        try
        {
            await foreach (StreamFrame frame in source.WithCancellation(token).ConfigureAwait(false))
            {
                await _frames.Writer.WriteAsync(frame, token).ConfigureAwait(false);
                if (frame.IsLast)
                {
                    _frames.Writer.TryComplete();
                }
            }

            if (Interlocked.Decrement(ref _open) == 0)
            {
                _frames.Writer.TryComplete();
            }
        }
        catch (Exception error)
        {
            // RunAsync gets the error after the frames before it.
            _frames.Writer.TryComplete(error);
        }
    }

    private JsonObject ProblemOf(Exception error)
    {
        ErrorResponse response = http.RequestServices.GetService<DikeExceptionHandler>()?.Describe(http, error)
            ?? ErrorResponse.Of(error, new(), isDevelopment: false)!;
        return response.ToJson();
    }

    private void Start()
    {
        if (!_hasStarted)
        {
            _hasStarted = true;
            http.Response.ContentType = ContentType;
            http.Response.Headers.CacheControl = "no-store, no-transform";
            http.Response.Headers["X-Accel-Buffering"] = "no";
            http.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();

            // No empty line follows, because some clients would forget their last id at one.
            http.Response.BodyWriter.Write("retry: 1000\n"u8);
        }
    }

    private void Write(StreamFrame frame)
    {
        Start();
        PipeWriter body = http.Response.BodyWriter;
        if (!frame.Data.IsEmpty)
        {
            Encoding.UTF8.GetBytes(frame.Name is null ? "data: " : $"event: {frame.Name}\ndata: ", body);
            body.Write(frame.Data.Span);
            body.Write("\n"u8);
        }

        Encoding.UTF8.GetBytes(frame.Id is not null ? $"id: {frame.Id}\n\n" : frame.Data.IsEmpty ? ":\n" : "\n", body);
    }
}
