using System.Collections.Concurrent;
using Dike.Node.Directory;
using Dike.Node.Replicated;
using Dike.Node.Security;
using Dike.Node.Tests.Running;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Tests.Security;

public sealed class AccessRulesTests : IDisposable
{
    private static readonly FrameKind[] ClientKinds =
        [FrameKind.Hello, FrameKind.Call, FrameKind.CancelPoll, FrameKind.CancelCall, FrameKind.GetRoutes];

    private static readonly FrameKind[] AdminKinds =
    [
        FrameKind.CreateRing, FrameKind.CompareReplicas, FrameKind.OrderSlot, FrameKind.GetStatus,
        FrameKind.BackupCall, FrameKind.ListTransactions, FrameKind.ClusterOrder, FrameKind.ReadEvidence, FrameKind.ListOutbox,
        FrameKind.GetActivity,
    ];

    private readonly TestAuthority _ca = new();

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void RoleFor_EveryKind_HasARule() => Assert.All(Enum.GetValues<FrameKind>(), kind => Assert.NotNull(AccessRules.RoleFor(kind)));

    [SlowTheory]
    [InlineData(null)]
    [InlineData(DikeRole.Client)]
    [InlineData(DikeRole.Admin)]
    [InlineData(DikeRole.Node)]
    public async Task EveryKind_FromEveryRole_IsDeniedUnlessListed(DikeRole? role)
    {
        await using TestCluster cluster = await _ca.StartAsync(1);
        DikeTlsOptions tls = _ca.Issue(new(), "caller", role);
        foreach (FrameKind kind in Enum.GetValues<FrameKind>())
        {
            await using RawCaller caller = await RawCaller.ConnectAsync(cluster, tls);
            Assert.Equal(role is not null, await caller.AskAsync(RawCaller.ClientHello()) is Welcome);

            // Only a correlation: an allowed request then fails in its decoder, and changes nothing.
            Frame? answer = await caller.AskAsync(kind, writer => writer.Int64(7));

            bool isAllowed = role == DikeRole.Node || ClientKinds.Contains(kind) || (role == DikeRole.Admin && AdminKinds.Contains(kind));
            Assert.True(role is null ? answer is null : isAllowed != answer is AccessDenied { Correlation: 7 }, $"{kind} from {role}: {answer}");
        }
    }

    [SlowFact]
    public async Task NodeHello_WithoutThatNodesCertificate_IsRefusedAndFencesNoMember()
    {
        await using TestCluster cluster = await _ca.StartAsync(3);
        await cluster.Client.Tally("k").AddAsync(1);
        await cluster.StopNodeAsync(1);
        using var other = new TestAuthority();
        (DikeTlsOptions Tls, string Cause)[] callers =
        [
            (new(), "requires TLS"),
            (_ca.WithToken(null).Tls, "must present a certificate"),
            (_ca.Issue(new(), "node-1", DikeRole.Client), "lacks the node role"),
            (_ca.Issue(new(), "node-1", DikeRole.Admin), "lacks the node role"),
            (_ca.Issue(new(), "node-2", DikeRole.Node), "is for the name 'node-2', but the node is named 'node-1'"),
            (_ca.Issue(new(), "node-1", DikeRole.Node, issuer: other.Root), "trusted CA"),
        ];

        foreach ((DikeTlsOptions tls, string cause) in callers)
        {
            foreach (ConnectionRole role in new[] { ConnectionRole.Peer, ConnectionRole.Founding })
            {
                await using RawCaller caller = await RawCaller.ConnectAsync(cluster, tls);
                var hello = new Hello(Protocols.Oldest, role, "dike", cluster.Nodes[0]!.ClusterId, "node-1", 77, 1, 1)
                {
                    Extensions = HandshakeExtensions.OfThisBuild with { Token = TestAuthority.AdminToken },
                };
                Assert.Contains(cause, Assert.IsType<Refused>(await caller.AskAsync(hello)).Reason, StringComparison.Ordinal);
            }
        }

        await cluster.StartAllAsync();
        await cluster.StopNodeAsync(2);
        Assert.Equal(2, await cluster.Client.Tally("k").AddAsync(1));
    }

    [SlowTheory]
    [InlineData(TestAuthority.ClientToken)]
    [InlineData(TestAuthority.AdminToken)]
    public async Task InternalCalls_FromClientOrAdmin_AreDenied(string token)
    {
        await using TestCluster cluster = await _ca.StartAsync(1);
        await using RawCaller caller = await RawCaller.ConnectAsync(cluster, _ca.WithToken(null).Tls);
        await caller.AskAsync(RawCaller.ClientHello(token));
        Call transaction = Transaction("Tally", DirectoryMachine.WireName);
        Call[] calls =
        [
            transaction,
            transaction with { Group = 0, Method = 1 },
            transaction with { Machine = DirectoryMachine.WireName, Method = 1 },
            .. Enum.GetValues<SystemCommandKind>()
                .Except([SystemCommandKind.Begin, SystemCommandKind.BeginWithValues, SystemCommandKind.Described, SystemCommandKind.ReleaseResults])
                .Where(kind => kind is not (SystemCommandKind.OutboxOrder or SystemCommandKind.ConsumerOrder or SystemCommandKind.Purge))
                .Select(kind => transaction with { Arguments = new[] { (byte)kind } }),
        ];

        foreach (Call call in calls)
        {
            Assert.Contains("role Node", Assert.IsType<AccessDenied>(await caller.AskAsync(call)).Reason, StringComparison.Ordinal);
        }
    }

    [SlowFact]
    public async Task AdminActions_NeedTheRoleAndAreLoggedWithTheCallerButNoSecret()
    {
        await using TestCluster cluster = await _ca.StartAsync(1);
        await using DikeClient shop = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithToken(TestAuthority.ClientToken));
        await using DikeClient ops = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithToken(TestAuthority.AdminToken));

        var denied = await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Admin.CreateRingAsync("Tally", 1, 1, "denied"));
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Admin.GetStatusAsync());
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Admin.SkipAsync(1, 1));
        RoutingTable table = await ops.Admin.CreateRingAsync("Tally", 1, 1, "allowed");

        Assert.Equal((Outcome.NotApplied, false), (denied.Outcome, denied.IsTransient));
        Assert.Contains("needs the role Admin, and the caller is 'shop'", denied.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(table.Rings, ring => ring.Name == "denied");
        Assert.Equal(1, await shop.Tally("k").AddAsync(1));
        IReadOnlyList<LogLine> lines = cluster.Logs[0].Lines;
        Assert.Matches("'ops'.*CreateRing.*allowed", lines.First(line => line is { EventId: 2713, Level: LogLevel.Information }).Text);
        Assert.DoesNotContain("0123456789", string.Concat(lines) + RawCaller.ClientHello(TestAuthority.AdminToken), StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task SplitOrders_NeedTheAdminRole_AndAreLogged()
    {
        await using TestCluster cluster = await _ca.StartAsync(1);
        await using DikeClient shop = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithToken(TestAuthority.ClientToken));
        await using DikeClient ops = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithToken(TestAuthority.AdminToken));

        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Admin.Cluster.SplitRingAsync("absent", 4));
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Admin.Cluster.CancelSplitAsync("absent"));
        await Assert.ThrowsAsync<CommandRejectedException>(() => ops.Admin.Cluster.SplitRingAsync("absent", 4));
        await Assert.ThrowsAsync<CommandRejectedException>(() => ops.Admin.Cluster.CancelSplitAsync("absent"));

        IEnumerable<LogLine> actions = cluster.Logs[0].Lines.Where(line => line is { EventId: 2713, Level: LogLevel.Information });
        string audit = string.Join('\n', actions.Select(line => line.Text));
        Assert.Matches("'ops'.* requests Split absent 4", audit);
        Assert.Matches("'ops'.* requests CancelSplit absent", audit);
        Assert.DoesNotContain("'shop'", audit, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task OutboxOrder_NeedsTheAdminRole_SkipsTheHostRule_AndIsLogged()
    {
        await using TestCluster cluster = await _ca.StartAsync(1, options => options.Access.Authorize = _ => false);
        await cluster.Client.Tally("k").AddAsync(1);
        await using DikeClient ops = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithToken(TestAuthority.AdminToken));
        await using RawCaller shop = await RawCaller.ConnectAsync(cluster, _ca.WithToken(null).Tls);
        await shop.AskAsync(RawCaller.ClientHello(TestAuthority.ClientToken));

        SystemCommand[] orders = [new OrderMessage(new(OutboxAction.Pause)), new ConsumerOrderMessage(new(ConsumerAction.Remove, "search"))];
        foreach (SystemCommand order in orders)
        {
            Frame? answer = await shop.AskAsync(Transaction("Tally") with { Arguments = order.Encode() });
            Assert.Matches("role Admin", Assert.IsType<AccessDenied>(answer).Reason);
        }

        Assert.Empty((await ops.Admin.PauseEffectsAsync("Tally")).Problems);
        Assert.Matches("'ops'.*Pause.*ring 'Tally'", cluster.Logs[0].Lines.Last(line => line is { EventId: 2713, Level: LogLevel.Information }).Text);
    }

    [SlowFact]
    public async Task HostRule_JudgesCallsScansAndEveryTransactionStep()
    {
        var seen = new ConcurrentQueue<AccessRequest>();
        await using TestCluster cluster = await _ca.StartAsync(1, options => options.Access.Authorize = request =>
        {
            seen.Enqueue(request);
            return request.Key == "bug" ? throw new FormatException() : request.Key?.StartsWith(request.Caller, StringComparison.Ordinal) == true;
        });
        await using DikeClient shop = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithCertificate("shop", DikeRole.Client));

        await shop.Tally("shop/1").AddAsync(1);
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Tally("bug").AddAsync(1));
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.TallyPartitions().CountAsync());
        foreach (string foreign in Enumerable.Range(0, 16).Select(index => $"bank/{index}"))
        {
            await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.Tally(foreign).ReadAsync());
            await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.TransactAsync(both =>
            {
                both.Tally("shop/1").Add(1);
                both.Tally(foreign).Add(1);
            }));
            await Assert.ThrowsAsync<DikeAccessDeniedException>(() => shop.TransactAsync(one => one.Tally(foreign).Add(1)));
            Assert.Equal(0, await cluster.Client.Tally(foreign).ReadAsync());
        }

        Assert.Equal(2, await shop.Tally("shop/1").AddAsync(1));
        var (first, second) = await shop.TransactAsync(both => (both.Tally("shop/2").Add(3), both.Tally("shop/3").Add(4)));
        Assert.Equal((3L, 4L), (first.Value, second.Value));
        Assert.Equal(
            new AccessRequest { Caller = "shop", Role = DikeRole.Client, Machine = "Tally", Ring = "Tally", Method = "Add", Key = "shop/1" },
            seen.First());
        Assert.Contains(seen, request => request is { Method: null, Key: null, IsQuery: true });
        Assert.IsType<FormatException>(cluster.Logs[0].Single(2714).Exception);
        Assert.Contains(cluster.Logs[0].Lines, line => line is { EventId: 2712, Level: LogLevel.Debug });
    }

    [SlowFact]
    public async Task HostRule_Changes_EndsAWatchAtItsNextPoll()
    {
        string allowed = "k";
        await using TestCluster cluster = await _ca.StartAsync(
            1, options => options.Access.Authorize = request => request.Method == "Read" && request.Key == allowed);
        await cluster.Client.Tally("k").AddAsync(1);
        await using DikeClient client = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithToken(TestAuthority.ClientToken));
        await using IAsyncEnumerator<long> values = client.Tally("k").WatchReadAsync().GetAsyncEnumerator();
        Assert.Equal((true, 1), (await values.MoveNextAsync(), values.Current));

        allowed = "other";

        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => values.MoveNextAsync().AsTask());
    }

    [SlowFact]
    public async Task HostRule_FirstPartNamesAnotherMachine_SeesTheCalledOne()
    {
        await using TestCluster cluster = await _ca.StartAsync(1, options => options.Access.Authorize = request => request.Machine != "Tally");
        await cluster.Client.Tally("k").ReadAsync();
        await using RawCaller caller = await RawCaller.ConnectAsync(cluster, _ca.WithToken(null).Tls);
        await caller.AskAsync(RawCaller.ClientHello(TestAuthority.ClientToken));

        var denied = Assert.IsType<AccessDenied>(await caller.AskAsync(Transaction("Other")));

        Assert.Matches("forbids Tally.Add.* in ring 'Tally'", denied.Reason);
        Assert.True(await caller.AskAsync(Transaction("Other") with { Group = 99 }) is CallResult { Status: CallStatus.UnknownGroup });
    }

    [SlowFact]
    public async Task HostRule_ConfinesACallerToOneRingAndPrefix()
    {
        await using TestCluster cluster = await _ca.StartAsync(1, options => options.Access.Authorize = request =>
            request.Ring != "payroll" && (request.Key ?? request.Prefix)!.StartsWith("shop/", StringComparison.Ordinal));
        await cluster.Client.Tally("bank/a").AddAsync(1);
        await cluster.Client.Admin.CreateRingAsync("Tally", 2, 1, "payroll");
        await using DikeClient shop = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithToken(TestAuthority.ClientToken));
        var payroll = new DikeCallOptions { Ring = "payroll" };

        await shop.Tally("shop/a").AddAsync(1);
        Func<Task>[] forbidden =
        [
            () => shop.Tally("shop/a", payroll).AddAsync(1),
            () => shop.TransactAsync(one => one.Tally("shop/a").Add(1), payroll),
            () => shop.TransactAsync(both => (both.Tally("shop/a").Add(1), both.Tally("shop/a", "payroll").Add(1))),
            () => shop.TallyPartitions().KeysAsync("sho").ToListAsync().AsTask(),
            () => shop.TallyPartitions().CountAsync(),
            () => shop.TallyReplicas("bank/a").ReadAsync(),
        ];

        await Assert.AllAsync(forbidden, Assert.ThrowsAsync<DikeAccessDeniedException>);
        Assert.Equal(["shop/a"], await shop.TallyPartitions().KeysAsync("shop/").ToListAsync());
        Assert.Equal(1, Assert.Single(await shop.TallyReplicas("shop/a").ReadAsync()).Value);
        Assert.Equal(0, await cluster.Client.Tally("shop/a", payroll).ReadAsync());
    }

    private static Call Transaction(params string[] machines)
    {
        uint add = new MachineType<Tally>().Contract.Methods.Single(method => method.Name == "Add").Tag;
        var begin = new BeginTransaction([.. machines.Select(name => new TransactionPart(new(name, name, "k"), [new(add, "k", new byte[8])]))]);
        return new Call(1, 1, "Tally", TransactionPart.Tag, false, Consistency.Linearizable, new CommandId(1, 1, 1), 0, 1, 1000, "k", begin.Encode());
    }
}
