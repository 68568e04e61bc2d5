using Dike.Node.Directory;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Shards.Scaling;
using Dike.Node.Tests.Planning;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

public sealed class DeletedRingsTests
{
    /// <summary>The ring went before the transaction began. Group 2 is newer than the map, so it may have committed.</summary>
    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Settle_ALastAgentGivesNoAnswer_HasAbortedOnlyIfItsGroupIsDeleted(int group, bool isSettled)
    {
        DirectoryMachine directory = Layouts.Directory(3, 1);
        directory.Update(directory.Version, directory.Layout! with { Rings = [], Groups = [directory.Layout.Groups[0]], Deleted = [new("r", 1)] });
        var id = new TransactionId(9, 100, 1);
        var call = new TransactionCall(id, 0, new GroupAddress("r", "M", "k"), new AbandonTransaction(id)) { LastAgent = new(0, group) };
        var ended = new GroupCallEnded(new(9), call, StoredResult.Aborted(default, "no answer"));

        StoredResult result = DeletedRings.Settle(ClusterMap.Of(directory), ended).Result;

        Assert.Equal(isSettled, result is { Status: CallStatus.Done, Value.Span: [(byte)Fate.Aborted] });
    }
}
