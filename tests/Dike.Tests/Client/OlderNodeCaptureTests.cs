using Dike.Backup;
using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Client;

public sealed class OlderNodeCaptureTests
{
    /// <summary>Release 0.6 closes the connection if a capture has more than its page size.</summary>
    [Theory]
    [InlineData(FeatureLevels.ChosenParts - 1, false)]
    [InlineData(FeatureLevels.ChosenParts, true)]
    public async Task Capture_NamesParts_OnlyToANodeThatKnowsThem(int level, bool namesParts)
    {
        await using var node = new ScriptedNode("a") { Extensions = new(Protocols.Oldest, (ushort)level) };
        node.Table = ScriptedNode.TableOf("a", node);
        node.Answer = frame =>
            frame is BackupCall call ? new CallResult(call.Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", call.Payload) : null;
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);
        var calls = new BackupCalls(ToolChannel.Of(client.Admin), "The copy", 1, TestContext.Current.CancellationToken);

        CallResult echo = await calls.CaptureAsync(new("Counter", 0), 4 << 20, new CaptureRequest(4096, [("Counter", RingParts.Timers)]));

        Assert.Equal(namesParts, echo.Value.Length > sizeof(int));
        Assert.Equal(namesParts ? RingParts.Timers : RingParts.All, Payloads.Decode(echo.Value, CaptureRequest.Read).PartsOf("Counter"));
    }
}
