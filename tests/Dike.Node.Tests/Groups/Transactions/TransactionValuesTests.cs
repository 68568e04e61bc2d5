using Dike.Node.Directory;
using Dike.Node.Replicated;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>These bytes are in logs and snapshots.</summary>
public sealed class TransactionValuesTests
{
    private const string Id = "01000000" + "0200000000000000" + "0300000000000000";
    private const string CommandId = "0400000000000000" + "0500000000000000" + "0600000000000000";
    private const string Address = "0100000072" + "010000004D" + "010000006B";
    private const string Steps = "01000000" + "07000000" + "010000006B" + "00000000";

    [Theory]
    [InlineData("08" + "01000000" + Address + Steps)]
    [InlineData("09" + Id + Id + CommandId + Address + Steps)]
    public void Message_KeepsItsBytes(string hex)
    {
        var message = TransactionMessage.Decode(Convert.FromHexString(hex));

        Assert.True(message.WantsValues);
        Assert.Equal(hex, Convert.ToHexString(message.Encode().Span));
    }

    [Fact]
    public void SnapshotItem_KeepsItsBytes()
    {
        const string NoEffects = "01" + "00000000" + "00000000" + "00000000";
        const string Item = "05" + Id + "0300000000000000" + CommandId + Address + "00000000" + NoEffects + "05000000" + "010000002A";
        var table = new TransactionTable(StateScope.Key);

        TransactionCodec.Read(Convert.FromHexString(Item), table, new MachineType<DirectoryMachine>());

        Assert.Equal([1, 0, 0, 0, 42], Assert.Single(table.Prepared).Effects!.Values.ToArray());
        Assert.Equal(Item, Convert.ToHexString(Assert.Single(TransactionCodec.ItemsOf(table)).Span));
    }
}
