using System.Collections.Concurrent;
using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Client;

public sealed class OwnerFeedTests
{
    /// <summary>What release 0.5 answers to a range of any other length than 13 bytes.</summary>
    private const string OldRefusal = "The call reads events, and names no range.";

    private const string Oldest = "00" + "00000000" + "0000000000000000";

    private readonly ConcurrentQueue<string> _ranges = new();

    [Fact]
    public async Task NodeThatRefusesTheField_IsAskedWithoutIt()
    {
        Assert.Equal(["Counter a 5", "Counter a 6"], await ReadAsync(OldRefusal));
        Assert.Equal([Oldest + "01", Oldest], _ranges);
    }

    [Fact]
    public async Task OtherMismatch_IsNotAskedAgain()
    {
        await Assert.ThrowsAsync<ContractMismatchException>(() => ReadAsync("The ring holds another machine."));

        Assert.Equal([Oldest + "01"], _ranges);
    }

    private async Task<List<string>> ReadAsync(string refusal)
    {
        var page = new EventPage(new(1, 4), 6, 6, [], [new(5, 0, 0, "a", 9, default), new(6, 0, 0, "a", 9, default)]);
        await using var node = new ScriptedNode("a") { Extensions = new(Protocols.Oldest, FeatureLevels.Origins) };
        node.Table = ScriptedNode.TableOf("a", node);
        node.Answer = frame => frame is Call call ? Answer(call) : null;
        await using DikeClient client = await DikeClient.ConnectAsync([node.Address]);
        var channel = (KeyChannel)client.Get(new ClientContract<ICallChannel>(CounterContract.Contract.Machine, static own => own), "a");
        var reader = new FeedReader(channel.Shell, channel.RequestOf(FeedReader.Method, default), isForKey: true) { WithDeletions = true };

        return await reader.ReadAsync(cursor: null, follows: false, TestContext.Current.CancellationToken)
            .SelectMany(read => read.Page.Events.Select(one => $"{reader.Ring} {one.Key} {one.Sequence}"))
            .ToListAsync(TestContext.Current.CancellationToken);

        CallResult Answer(Call call)
        {
            _ranges.Enqueue(Convert.ToHexString(call.Arguments.Span));
            return call.Arguments.Length == 13
                ? new(call.Correlation, CallStatus.Done, Outcome.Applied, 1, "", "", Payloads.Encode(page.Write))
                : new(call.Correlation, CallStatus.ContractMismatch, Outcome.NotApplied, 0, "", refusal, default);
        }
    }
}
