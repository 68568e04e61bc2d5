using System.Collections.Concurrent;
using System.Text;
using Dike.Client;
using Dike.Uniqueness;
using Dike.Wire;
using MemoryPack;

namespace Dike.Tests.Client;

/// <summary>A node of release 0.5 gets no scan that it does not know.</summary>
public sealed class OlderNodeLookUpTests
{
    private static readonly MethodContract Read = new(5, "Read", IsQuery: true, Consistency.Linearizable, "() -> int");
    private static readonly KeyedRequest Request = new("Counter", "Counter", Read, Read.Consistency, "*", default, null) { Timeout = Bound.Time };
    private static readonly UniqueRule Rule = new("Path", "exact _parent:String _name:String");

    private readonly ConcurrentQueue<Call> _calls = new();

    [Fact]
    public async Task CombinedLookUp_NamesTheLevel()
    {
        await using ScriptedNode node = StartNode();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);
        var query = new IndexQuery(new IndexDefinition("ByCount", "_count:Int32"), [1]);
        var scan = new IndexScan<string>(client.Shell, Request, ScanKind.IndexKeys, query.And(query), static (key, _) => key, default);

        var error = await Assert.ThrowsAsync<PartitionsFailedException>(scan.CountAsync);

        Assert.Matches("needs feature level 8.*upgrade it", Assert.IsType<ContractMismatchException>(error.Errors[0]).Message);
        Assert.Empty(_calls);
    }

    [Fact]
    public async Task Owner_IsReadByTheCallsOfThatRelease()
    {
        await using ScriptedNode node = StartNode();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);
        var calls = new UniqueCalls(client.Shell, Bound.Time, TestContext.Current.CancellationToken);

        DikeKeyResult<ReadOnlyMemory<byte>>? owner =
            await new OwnerLookup(calls, Request, Rule, Rule.HashOf(["a", "b"])!, runsQuery: true).RunAsync();

        Assert.Equal(("ann", "ann"), (owner!.Key, Encoding.UTF8.GetString(owner.Value.Span)));
        Assert.DoesNotContain(_calls, call => call.Scan?.Owner is not null);
    }

    [Fact]
    public async Task WideRule_IsReadyIfTheNarrowOneIs()
    {
        await using ScriptedNode node = StartNode();
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);
        var calls = new UniqueCalls(client.Shell, Bound.Time, TestContext.Current.CancellationToken);

        await client.Shell.Readiness.WaitAsync(calls, await calls.RingAsync("Counter", "Counter"), Rule.Wide);

        Assert.Equal([Rule.Wide.Id, Rule.Id], _calls.Select(RuleIdOf).Distinct());
    }

    private static ulong RuleIdOf(Call call) => UniqueQuestion.TryRead(call.Arguments.Span, ScanKind.UniqueOfKey)!.RuleId;

    private ScriptedNode StartNode()
    {
        var node = new ScriptedNode("a") { Extensions = new(Protocols.Oldest, FeatureLevels.Floor) };
        RoutingTable table = ScriptedNode.TableOf("a", node);
        node.Table = table with { Rings = [.. table.Rings, new(UniqueContract.Name, UniqueContract.Name, [new PartitionRoute(8, ["a"], "a")])] };
        node.Answer = frame => frame is Call call ? new CallResult(call.Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", Run(call)) : null;
        return node;
    }

    private ReadOnlyMemory<byte> Run(Call call)
    {
        _calls.Enqueue(call);
        return call switch
        {
            { Machine: UniqueContract.Name } => MemoryPackSerializer.Serialize(Encoding.UTF8.GetBytes(new ValueClaim("stamp", ["ann"]).Text)),
            { Scan: null } => Encoding.UTF8.GetBytes(call.Key),
            { Key: "*" } => Payloads.Encode(writer => writer.String(RuleIdOf(call) == Rule.Id ? "" : UniqueQuestion.OtherRule)),
            _ => Payloads.Encode(new UniqueHolding(HasRule: true, Holds: true, WillHold: true, "", IsInDoubt: false).Write),
        };
    }
}
