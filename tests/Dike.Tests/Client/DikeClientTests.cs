using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Client;

/// <summary>The client against scripted nodes on real loopback sockets: what callers see. Every decision by itself is in ClientCoreTests.</summary>
public sealed class DikeClientTests
{
    private readonly ClientClock _clock = new();

    [Fact]
    public async Task Call_LeaderAnswers_ReturnsTheValue()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        Task<long> add = Counter(client).AddAsync(15);
        ScriptedNode.Received received = await node.NextAsync();
        received.Send(CallStatus.Done, outcome: Outcome.Applied, value: CounterContract.ValueOf(15));

        Assert.Equal(15, await add.WaitAsync(Bound.Time));
        Assert.Equal(CounterContract.ValueOf(15), received.Call.Arguments.ToArray());
        Assert.Equal((7, "Counter", 1u, "somekey"), (received.Call.Group, received.Call.Machine, received.Call.Method, received.Call.Key));
    }

    [Fact]
    public async Task Call_CodecRefusesAnArgument_SaysThatNothingWasApplied()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);
        MachineContract machine = CounterContract.Contract.Machine;
        ICallChannel channel = client.Get(new ClientContract<ICallChannel>(machine, bare => bare), "somekey");
        Encode<int> refuse = static (ref _, _) => throw new MemoryPack.MemoryPackSerializationException("It is odd.");

        ArgumentException[] errors =
        [
            await Assert.ThrowsAsync<ArgumentException>(() => channel.CallAsync(machine.Methods[0], 1, refuse, CancellationToken.None)),
            Assert.Throws<ArgumentException>(() => channel.Ring.SendOneWay(machine.Methods[0], 1, refuse)),
        ];

        Assert.All(errors, error => Assert.Equal("The arguments of Add cannot be sent: It is odd. Nothing was sent.", error.Message));
    }

    [Fact]
    public async Task Call_WithoutValue_EndsWithTheAnswer()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        Task clear = Counter(client).ClearAsync();
        ScriptedNode.Received received = await node.NextAsync();
        Assert.False(clear.IsCompleted);
        received.Send(CallStatus.Done);

        await clear.WaitAsync(Bound.Time);
        Assert.Empty(received.Call.Arguments.ToArray());
    }

    [Fact]
    public async Task Call_AskedNodeDoesNotLead_FollowsTheHintUnderTheSameId()
    {
        await using var a = new ScriptedNode("a");
        await using var b = new ScriptedNode("b");
        a.Table = b.Table = ScriptedNode.TableOf("a", a, b);
        await using DikeClient client = await DikeClient.ConnectAsync([a.Address]);

        Task<long> add = Counter(client).AddAsync(1);
        ScriptedNode.Received first = await a.NextAsync();
        first.Send(CallStatus.NotLeader, "b");
        ScriptedNode.Received second = await b.NextAsync();
        second.Send(CallStatus.Done, value: CounterContract.ValueOf(3));

        Assert.Equal(3, await add.WaitAsync(Bound.Time));
        Assert.Equal(first.Call.CommandId, second.Call.CommandId);
    }

    [Fact]
    public async Task Call_AnswerLostWithTheConnection_IsSentAgainUnderTheSameId()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        Task<long> add = Counter(client).AddAsync(1);
        ScriptedNode.Received first = await node.NextAsync();
        node.CutAll();
        ScriptedNode.Received second = await node.NextAsync();
        second.Send(CallStatus.Done, value: CounterContract.ValueOf(1));

        Assert.Equal(1, await add.WaitAsync(Bound.Time));
        Assert.Equal((first.Call.CommandId, 2), (second.Call.CommandId, second.Call.Attempt));
        Assert.NotSame(first.Connection, second.Connection);
    }

    [Fact]
    public async Task Call_SessionExpiredAtOnce_IsSentUnderANewSession()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        Task<long> add = Counter(client).AddAsync(1);
        ScriptedNode.Received first = await node.NextAsync();
        first.Send(CallStatus.SessionExpired);
        ScriptedNode.Received second = await node.NextAsync();
        second.Send(CallStatus.Done, value: CounterContract.ValueOf(1));

        Assert.Equal(1, await add.WaitAsync(Bound.Time));
        Assert.NotEqual(first.Call.CommandId.SessionNonce, second.Call.CommandId.SessionNonce);
    }

    [Fact]
    public async Task Call_Overloaded_ThrowsWithRetryAfter()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        Task<long> add = Counter(client).AddAsync(1);
        (await node.NextAsync()).Send(CallStatus.Overloaded, "4096 calls wait");

        DikeOverloadedException e = await Assert.ThrowsAsync<DikeOverloadedException>(() => add.WaitAsync(Bound.Time));
        Assert.True(e.RetryAfter > TimeSpan.Zero && e.IsTransient);
    }

    [Fact]
    public async Task Call_NoAnswer_TimesOutAsUnknownAndTheRetryUsesTheGivenIdOnce()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address], new DikeClientOptions { TimeProvider = _clock });

        Task<long> add = client.Get(CounterContract.Contract, "somekey", new DikeCallOptions { Timeout = TimeSpan.FromMilliseconds(500) }).AddAsync(1);
        ScriptedNode.Received first = await node.NextAsync();
        _clock.Advance(TimeSpan.FromMilliseconds(500) + ClientClock.Tick);
        DikeTimeoutException e = await Assert.ThrowsAsync<DikeTimeoutException>(() => add.WaitAsync(Bound.Time));
        Assert.Equal((Outcome.Unknown, first.Call.CommandId), (e.Outcome, e.CommandId));

        ICounter again = client.Get(CounterContract.Contract, "somekey", new DikeCallOptions { CommandId = e.CommandId });
        Task<long> query = again.ReadAsync();
        (await node.NextAsync()).Send(CallStatus.Done, value: CounterContract.ValueOf(0));
        await query;
        Task<long> retry = again.AddAsync(1);
        ScriptedNode.Received second = await node.NextAsync();
        second.Send(CallStatus.Done, value: CounterContract.ValueOf(1));
        await retry;
        Task<long> next = again.AddAsync(1);
        ScriptedNode.Received third = await node.NextAsync();
        third.Send(CallStatus.Done, value: CounterContract.ValueOf(2));
        await next;

        Assert.Equal(e.CommandId, second.Call.CommandId);
        Assert.NotEqual(e.CommandId, third.Call.CommandId);
    }

    [Fact]
    public async Task Call_TimeoutOfTheCall_TravelsAndCounts()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address], new DikeClientOptions { TimeProvider = _clock });
        var options = new DikeCallOptions { Timeout = TimeSpan.FromMilliseconds(150) };

        Task<long> add = client.Get(CounterContract.Contract, "somekey", options).AddAsync(1);

        Assert.Equal(150, (await node.NextAsync()).Call.TimeoutMs);
        _clock.Advance(TimeSpan.FromMilliseconds(150) - ClientClock.Tick);
        Assert.False(add.IsCompleted);
        _clock.Advance(2 * ClientClock.Tick);
        await Assert.ThrowsAsync<DikeTimeoutException>(() => add.WaitAsync(Bound.Time));
    }

    [Theory]
    [InlineData(true, "by any member of its group. Node a: b and c do not answer. ")]
    [InlineData(false, "a: found the deadline passed")]
    public async Task Call_NodeHasNoQuorumOrNoTime_IsUnavailableNotAppliedNamingTheMember(bool hasTime, string expected)
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address], new DikeClientOptions { TimeProvider = _clock });

        Task<long> add = Counter(client).AddAsync(1);
        (await node.NextAsync()).Send(hasTime ? CallStatus.NoQuorum : CallStatus.Expired, "b and c do not answer");

        // The table comes behind the answer, so that no attempt is in flight when the deadline comes, which would make the outcome unknown.
        await client.Admin.GetRoutingTableAsync();
        DikeUnavailableException e = await Assert.ThrowsAsync<DikeUnavailableException>(() => _clock.RunOutAsync(add));

        Assert.Equal(Outcome.NotApplied, e.Outcome);
        Assert.Contains(expected, e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Call_CancelledInFlight_IsUnknownWithTheIdAndOthersGoOn()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);
        using var source = new CancellationTokenSource();

        Task<long> add = Counter(client).AddAsync(1, source.Token);
        Task<long> other = Counter(client).AddAsync(2);
        ScriptedNode.Received first = await node.NextAsync();
        ScriptedNode.Received second = await node.NextAsync();
        await source.CancelAsync();

        DikeCanceledException e = await Assert.ThrowsAsync<DikeCanceledException>(() => add.WaitAsync(Bound.Time));
        Assert.Equal((Outcome.Unknown, first.Call.CommandId, source.Token), (e.Outcome, e.CommandId, e.CancellationToken));
        Assert.True(add.IsCanceled);
        second.Send(CallStatus.Done, value: CounterContract.ValueOf(2));
        Assert.Equal(2, await other.WaitAsync(Bound.Time));
    }

    [Fact]
    public async Task Call_CancelledBefore_IsNotApplied()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        DikeCanceledException e = await Assert.ThrowsAsync<DikeCanceledException>(() => Counter(client).AddAsync(1, new CancellationToken(true)));

        Assert.Equal(Outcome.NotApplied, e.Outcome);
    }

    [Fact]
    public async Task Call_ArgumentsOverTheFrameLimit_ThrowBeforeSendingAndTheConnectionStays()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address], new DikeClientOptions { MaxFrameBytes = 4096 });
        ICounter counter = Counter(client);

        ArgumentException e = await Assert.ThrowsAsync<ArgumentException>(() => counter.StoreAsync(new byte[5000]));
        Assert.Contains("at most 4096 are allowed", e.Message, StringComparison.Ordinal);

        Task<long> add = counter.AddAsync(1);
        (await node.NextAsync()).Send(CallStatus.Done, value: CounterContract.ValueOf(1));
        Assert.Equal(1, await add.WaitAsync(Bound.Time));
    }

    [Fact]
    public async Task Call_AnswerIsNoValueOfThatType_IsAContractMismatchAndTheConnectionStays()
    {
        await using ScriptedNode node = Single();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        Task<long> add = Counter(client).AddAsync(1);
        ScriptedNode.Received received = await node.NextAsync();
        received.Send(CallStatus.Done, outcome: Outcome.Applied, value: [1, 2]);

        ContractMismatchException e = await Assert.ThrowsAsync<ContractMismatchException>(() => add.WaitAsync(Bound.Time));
        Assert.Equal(Outcome.Applied, e.Outcome);
        Task<long> read = Counter(client).ReadAsync();
        ScriptedNode.Received next = await node.NextAsync();
        next.Send(CallStatus.Done, value: CounterContract.ValueOf(1));
        Assert.Equal(1, await read.WaitAsync(Bound.Time));
        Assert.Same(received.Connection, next.Connection);
    }

    [Fact]
    public async Task Call_ManyCallersAtOnce_EachGetsItsOwnAnswer()
    {
        await using ScriptedNode node = Single();
        node.Answer = frame => frame is Call call
            ? new CallResult(call.Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", call.Arguments)
            : null;
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        await Task.WhenAll(Enumerable.Range(0, 50).Select(caller => Task.Run(async () =>
        {
            ICounter counter = client.Get(CounterContract.Contract, $"key-{caller}");
            for (int number = 0; number < 100; number++)
            {
                long expected = (caller * 1000) + number;
                Assert.Equal(expected, await counter.AddAsync(expected));
            }
        }))).WaitAsync(Bound.Time);
    }

    [Fact]
    public async Task ConnectAsync_OneEndpointIsDead_UsesTheOther()
    {
        await using ScriptedNode node = Single();
        string dead;
        await using (var gone = new ScriptedNode("gone"))
        {
            dead = gone.Address;
        }

        await using DikeClient client = await DikeClient.ConnectAsync([dead, node.Address]);

        Assert.Equal(1, (await client.Admin.GetRoutingTableAsync()).Version);
    }

    [Fact]
    public async Task ConnectAsync_NobodyListens_IsUnavailableWithinTheTimeoutNamingTheEndpoint()
    {
        string dead;
        await using (var gone = new ScriptedNode("gone"))
        {
            dead = gone.Address;
        }

        using var log = new AwaitedLog(nameof(ClientLog.ConnectFailed));
        var options = new DikeClientOptions { TimeProvider = _clock, LoggerFactory = log };

        Task<DikeClient> connecting = DikeClient.ConnectAsync([dead], options);
        await log.SeenAsync();
        _clock.Advance(options.Timeout - ClientClock.Tick);
        Assert.False(connecting.IsCompleted);
        DikeUnavailableException e = await Assert.ThrowsAsync<DikeUnavailableException>(() => _clock.RunOutAsync(connecting));

        // Another attempt may be under way at the deadline.
        Assert.Matches($@"{dead}: (no connection yet \()?Connection refused", e.Message);
    }

    [SlowFact]
    public async Task ConnectAsync_NodeRefuses_IsAConfigurationErrorWithItsReason()
    {
        await using var node = new ScriptedNode("a") { Refusal = "node 'a' belongs to cluster 'orders', not to 'billing'" };

        DikeConfigurationException e = await Assert.ThrowsAsync<DikeConfigurationException>(
            () => DikeClient.ConnectAsync([node.Address], new DikeClientOptions { ClusterName = "billing" }).WaitAsync(Bound.Time));

        Assert.Contains("belongs to cluster 'orders', not to 'billing'", e.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1")]
    [InlineData("1 to 5")]
    public async Task Connect_NodeOfAnOldRelease_SaysWhatToUpgrade(string spoken)
    {
        await using var node = new ScriptedNode("a") { Refusal = $"protocol 6 is not spoken here; node 'a' speaks protocol {spoken}" };

        DikeConfigurationException error = await Assert.ThrowsAsync<DikeConfigurationException>(
            () => DikeClient.ConnectAsync([node.Address], new DikeClientOptions { Timeout = TimeSpan.FromSeconds(1) }).WaitAsync(Bound.Time));

        Assert.EndsWith(
            $"node 'a' speaks protocol {spoken}, so it runs Dike 0.4 or earlier. Upgrade the nodes to 0.6 or later. "
            + "Until then, use a client or tool of their release. Nothing was sent.",
            error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Call_MemberIsOfAnotherCluster_IsNeverAsked()
    {
        var other = new Guid("99999999-2222-3333-4444-555555555555");
        await using var a = new ScriptedNode("a");
        await using var b = new ScriptedNode("b", other);
        a.Table = ScriptedNode.TableOf("b", b);
        using var log = new AwaitedLog(nameof(ClientLog.ConnectionCut));
        await using DikeClient client = await DikeClient.ConnectAsync([a.Address], new DikeClientOptions { TimeProvider = _clock, LoggerFactory = log });

        Task<long> add = Counter(client).AddAsync(1);
        await log.SeenAsync();
        DikeUnavailableException e = await Assert.ThrowsAsync<DikeUnavailableException>(() => _clock.RunOutAsync(add));

        Assert.Contains($"belongs to cluster {other}, this client speaks to cluster {a.ClusterId}", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task DisposeAsync_CallInFlight_EndsItAndFurtherCallsAreRefused()
    {
        await using ScriptedNode node = Single();
        DikeClient client = await DikeClient.ConnectAsync([node.Address]);
        Task<long> add = Counter(client).AddAsync(1);
        await node.NextAsync();

        await client.DisposeAsync();

        await Assert.ThrowsAsync<DikeCanceledException>(() => add.WaitAsync(Bound.Time));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => Counter(client).AddAsync(1));
        await client.DisposeAsync();
    }

    private static ScriptedNode Single()
    {
        var node = new ScriptedNode("a");
        node.Table = ScriptedNode.TableOf("a", node);
        return node;
    }

    private static ICounter Counter(DikeClient client) => client.Get(CounterContract.Contract, "somekey");
}
