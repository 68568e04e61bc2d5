using System.Collections.Concurrent;
using System.Text;
using Dike.Client;
using Dike.Uniqueness;
using Dike.Wire;
using MemoryPack;

namespace Dike.Tests.Client;

public sealed class UniqueSweepTests
{
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task ClaimOfARingThatOneTableLacks_IsReleasedOnlyIfTheRingIsDeleted(bool isDeleted, int releases)
    {
        await using var node = new ScriptedNode("a");
        RoutingTable counters = ScriptedNode.TableOf("a", node);
        var registry = new RingRoute(UniqueContract.Name, UniqueContract.Name, [new PartitionRoute(8, ["a"], "a")]);
        RoutingTable without = counters with { Rings = [registry] };
        RoutingTable whole = counters with { Version = 2, Rings = [registry, .. counters.Rings] };
        ConcurrentQueue<Call> commands = new();
        node.Table = without;
        node.Answer = frame => frame is Call call ? new CallResult(call.Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", Run(call)) : null;
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        await UniqueSweep.RunAsync(new UniqueCalls(client.Shell, Bound.Time, TestContext.Current.CancellationToken));

        Assert.Equal(releases, commands.Count(call => call.Method == UniqueContract.Release.Tag));

        ReadOnlyMemory<byte> Run(Call call)
        {
            if (!call.IsQuery)
            {
                commands.Enqueue(call);
                return default;
            }

            if (call.Scan?.Kind != ScanKind.Values)
            {
                return Payloads.Encode(new UniqueHolding(HasRule: true, Holds: true, WillHold: true, "", IsInDoubt: false).Write);
            }

            node.OldTables.Enqueue(without);
            node.Table = isDeleted ? without : whole;
            return PageOfOneClaim();
        }
    }

    private static ReadOnlyMemory<byte> PageOfOneClaim() => Payloads.Encode(writer =>
    {
        writer.Bool(true);
        writer.String(new ValueName("Counter", "email", new string('0', UniqueRule.HashLength)).Key);
        writer.Bytes(MemoryPackSerializer.Serialize(Encoding.UTF8.GetBytes(new ValueClaim("stamp", ["ann"]).Text)));
        writer.Bool(false);
        writer.Bool(false);
    });
}
