using Dike.Inspection;
using Dike.Wire;

namespace Dike.Tests.Client;

public sealed class KeyReaderTests
{
    [Fact]
    public async Task ListsThatCannotBeRead_SayWhy()
    {
        await using var node = new ScriptedNode("a");
        node.Table = ScriptedNode.TableOf("a", node);
        node.Answer = frame => frame switch
        {
            Call { Scan.Kind: ScanKind.InspectState } call => new CallResult(call.Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", default),
            Call call => new AccessDenied(call.Correlation, "not for you"),
            _ => new AccessDenied(((ListOutbox)frame).Correlation, "not for you"),
        };
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);

        KeyReport report = await new KeyReader(client.Admin, new([]), CancellationToken.None).ReadAsync("Counter", "k");

        Assert.Null(report.StateError);
        Assert.All([report.Timers.Gaps[0], report.Pending.Gaps[0], report.DeadLetters.Gaps[0]], gap => Assert.Matches("not for you", gap));
        Assert.Matches("not for you", report.Events!.Gaps[0]);
    }
}
