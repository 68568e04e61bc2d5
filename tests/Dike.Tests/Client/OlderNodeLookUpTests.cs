using System.Collections.Concurrent;
using System.Text;
using Dike.Client;
using Dike.Uniqueness;
using Dike.Wire;
using MemoryPack;

namespace Dike.Tests.Client;

/// <summary>A client works with nodes of the previous release, and refuses earlier ones.</summary>
public sealed class OlderNodeLookUpTests
{
    private static readonly UniqueRule Rule = new("Path", "exact _parent:String _name:String");

    private readonly ConcurrentQueue<Call> _calls = new();

    [Fact]
    public async Task NodeOfRelease05_IsRefusedWithTheRemedy()
    {
        await using var node = new ScriptedNode("a") { Extensions = new(Protocols.Oldest, FeatureLevels.Floor - 1) };

        DikeConfigurationException error = await Assert.ThrowsAsync<DikeConfigurationException>(
            () => DikeClient.ConnectAsync([node.Address], new DikeClientOptions { Timeout = TimeSpan.FromSeconds(1) }).WaitAsync(Bound.Time));

        Assert.Matches("node 'a' supports only level 7, so it runs Dike 0.5.*Upgrade the nodes to 0.6 or later", error.Message);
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
