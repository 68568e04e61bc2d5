using Dike.Transport;
using Dike.Wire;

namespace Dike.Tests.Transport;

public sealed class InProcessConnectionTests
{
    private static readonly TransportLimits Limits = new() { MaxFrameBytes = 1 << 10, MaxQueuedBytes = 16_000 };

    private readonly RecordingReceiver _atClient = new();
    private readonly RecordingReceiver _atNode = new();
    private readonly IConnection _client;
    private readonly IConnection _node;

    public InProcessConnectionTests()
    {
        (_client, _node) = InProcessConnection.CreatePair("a:1", Limits, Limits, caller: null);
        _client.Start(_atClient);
    }

    [Fact]
    public async Task Close_AfterManyFrames_DeliversThemInOrderAndEndsOnce()
    {
        _node.Start(_atNode);

        Assert.All(Enumerable.Range(1, 500), number => Assert.True(_client.Send(new GetRoutes(number))));
        await _client.CloseAsync("done");

        for (int number = 1; number <= 500; number++)
        {
            Assert.Equal(new GetRoutes(number), await NextAsync(_atNode));
        }

        Assert.Equal(("done", "the other end closed the connection"), (await _atClient.ClosedAsync(), await _atNode.ClosedAsync()));
        Assert.Equal((1, 1), (_atClient.ClosedCount, _atNode.ClosedCount));
        Assert.False(_node.Send(new GetRoutes(1)));
    }

    [Fact]
    public async Task Send_ReceiverDoesNotRead_StopsAtTheLimit()
    {
        int sent = Enumerable.Range(1, 2_000).Count(number => _client.Send(new GetRoutes(number)));

        Assert.Equal((1_000, Limits.MaxQueuedBytes, true), (sent, _client.QueuedBytes, _client.IsBehind));
        _node.Start(_atNode);
        await _client.CloseAsync("done");
        Assert.Equal(sent, await _atNode.CountToEndAsync());
        Assert.Equal(0, _client.QueuedBytes);
    }

    [Fact]
    public async Task Send_ResultTooLarge_SaysSoInstead()
    {
        Assert.True(_node.Send(new CallResult(1, CallStatus.Done, Outcome.Applied, 1, "", "", new byte[2_000])));

        Assert.Equal(CallStatus.ReplyFailed, ((CallResult)await NextAsync(_atClient)).Status);
    }

    [Fact]
    public async Task Abort_FramesQueued_DropsThem()
    {
        Assert.True(_client.Send(new GetRoutes(1)));

        _client.Abort("crashed");
        _node.Start(_atNode);

        Assert.Equal(0, await _atNode.CountToEndAsync());
    }

    [Fact]
    public async Task Deliver_ReceiverThrows_EndsBothEnds()
    {
        _node.Start(new RecordingReceiver { Inspect = (_, _, _) => throw new InvalidOperationException("bug") });

        _client.Send(new GetRoutes(1));

        Assert.Equal("the other end cut the connection", await _atClient.ClosedAsync());
        await Assert.ThrowsAsync<InvalidOperationException>(() => _node.Completion);
    }

    private static async Task<Frame> NextAsync(RecordingReceiver receiver)
    {
        (FrameKind kind, byte[] body) = await receiver.NextAsync();
        return FrameCodec.Read(kind, body);
    }
}
