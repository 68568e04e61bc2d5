using Dike.Wire;
using MemoryPack;

namespace Dike.Tests.Client;

public sealed class ManyKeyReadTests
{
    [Fact]
    public async Task AnswerTooLargeForAFrame_LeadsToOneCallForEachKey()
    {
        await using var node = new ScriptedNode("a");
        node.Table = ScriptedNode.TableOf("a", node);
        node.Answer = frame => frame switch
        {
            Call { Scan: not null } call => new CallResult(call.Correlation, CallStatus.ReplyFailed, Outcome.Applied, 1, "", "Too large.", default),
            Call { Key: "none" } call => new CallResult(call.Correlation, CallStatus.Rejected, Outcome.Refused, 1, "not-found", "", default),
            Call call => new CallResult(call.Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", CounterContract.ValueOf(call.Key.Length)),
            _ => null,
        };
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);
        ICallChannel channel = client.Get(new ClientContract<ICallChannel>(CounterContract.Contract.Machine, static own => own), "*");
        string[] keys = [.. Enumerable.Range(1, 300).Select(length => new string('k', length)), "none", "k"];

        IReadOnlyList<DikeKeyResult<long>> results = await channel.Ring.ReadManyAsync(
            keys, CounterContract.Read, default(ValueTuple), static (ref _, _) => { }, ReadLong, TestContext.Current.CancellationToken);

        Assert.Equal(keys.Select(key => key == "none" ? -1L : key.Length), results.Select(result => result.IsMissing ? -1 : result.Value));
    }

    [Fact]
    public void CallAndAnswer_HaveTheirStoredBytes()
    {
        var scan = new Scan(ScanKind.ChosenKeys) { Keys = new(["a", "bc"]) };
        byte[] asked = Convert.FromHexString("10" + "00000000" + "00000000" + "0000000000000000" + "02000000" + "0100000061" + "020000006263");
        byte[] answered = Convert.FromHexString("01" + "0100000007" + "02" + "0100000078" + "0100000079");

        Assert.Equal(asked, Payloads.Encode(writer => Scan.Write(writer, scan)).ToArray());
        Assert.Equal(asked.Length - 1, scan.Bytes);
        Assert.Equal(["a", "bc"], Payloads.Decode(asked, Scan.Read)!.Keys!.All);
        Assert.Equal(answered, Payloads.Encode(writer => KeyOutcome.ReadAll(answered).ForEach(outcome => outcome.Write(writer))).ToArray());
        Assert.Equal(["Done ", "Rejected xy"], KeyOutcome.ReadAll(answered).Select(one => $"{one.Status} {one.Code}{one.Message}"));
    }

    [Theory]
    [InlineData("has none")]
    [InlineData("empty", "a", "")]
    public void CallWithoutValidKeys_IsInvalid(string reason, params string[] keys)
    {
        var call = new Call(1, 1, "Counter", 3, IsQuery: true, Consistency.Linearizable, default, 0, 1, 1, "*", default);

        Assert.Matches(reason, (call with { Scan = new(ScanKind.ChosenKeys) { Keys = new(keys) } }).Invalid());
    }

    private static long ReadLong(ref MemoryPackReader reader) => reader.ReadUnmanaged<long>();
}
