using Dike.Transport;
using Dike.Wire;

namespace Dike.Tests.Transport;

public sealed class OwnThreadsTests
{
    [Theory]
    [InlineData(Timeout.Infinite)]
    [InlineData(20)]
    public async Task Send_FullSocket_HeartbeatOvertakesAndAllBytesArrive(int idleMs)
    {
        var receiver = new RecordingReceiver { ThreadIdleTimeout = TimeSpan.FromMilliseconds(idleMs) };
        await using SocketPair pair = await SocketPair.OpenAsync(new() { AvoidsPool = true }, receiver, 8 << 10, hasOwnThread: true);
        byte[] body = [.. Enumerable.Range(0, 1 << 20).Select(index => (byte)(index % 251))];
        Assert.True(pair.Connection.Send(FrameKind.PeerMessages, writer => writer.Raw(body)));
        await (idleMs > 0 ? receiver.ThreadReleased.Task : Task.CompletedTask).WaitAsync(Bound.Time, TestContext.Current.CancellationToken);
        Assert.True(pair.Connection.Send(FrameKind.Heartbeat, writer => writer.Raw([7])));

        List<byte> data = [];
        List<byte> heartbeat = [];
        while (data.Count < body.Length)
        {
            FrameHeader header = FrameHeader.Read(await pair.ReadAsync(FrameHeader.Size), 16 << 20);
            (header.Kind == FrameKind.Heartbeat ? heartbeat : data).AddRange(await pair.ReadAsync(header.BodyBytes));
        }

        Assert.Equal([7], heartbeat);
        Assert.True(body.SequenceEqual(data));
        pair.Reset();
        Assert.Contains("failed", await receiver.ClosedAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public Task PinnedFlow_EveryEndOfAWait_StaysOnItsThread() => PinnedFlow.RunAsync(async () =>
    {
        Thread thread = Thread.CurrentThread;
        TimeProvider time = TimeProvider.System;
        TimeSpan brief = TimeSpan.FromMilliseconds(5);
        var answer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        await PinnedFlow.DelayAsync(brief, time, CancellationToken.None);
        await Assert.ThrowsAsync<TimeoutException>(() => answer.Task.WaitPinnedAsync(brief, time, CancellationToken.None));
        using var stop = new CancellationTokenSource(brief);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => answer.Task.WaitPinnedAsync(Bound.Time, time, stop.Token));
        OwnThreads.Run(() => answer.SetException(new IOException()));
        await Assert.ThrowsAsync<IOException>(answer.Task.WaitPinnedAsync);

        Assert.Same(thread, Thread.CurrentThread);
        Assert.False(thread.IsThreadPoolThread);
    });
}
