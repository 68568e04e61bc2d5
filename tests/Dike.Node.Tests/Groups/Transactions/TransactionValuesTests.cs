using Dike.Node.Directory;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>These bytes are in logs and snapshots.</summary>
public sealed class TransactionValuesTests
{
    private const string Id = "01000000" + "0200000000000000" + "0300000000000000";
    private const string CommandId = "0400000000000000" + "0500000000000000" + "0600000000000000";
    private const string Address = "0100000072" + "010000004D" + "010000006B";
    private const string Steps = "01000000" + "07000000" + "010000006B" + "00000000";
    private const string Attempt = "FEFFFFFF" + "0200000000000000" + "0300000000000000";
    private const string TwoParts = "01" + "02000000" + Address + Steps + Address + Steps;

    [Theory]
    [InlineData("08" + "01000000" + Address + Steps)]
    [InlineData("09" + Id + Id + CommandId + Address + Steps)]
    public void Message_KeepsItsBytes(string hex)
    {
        var message = (TransactionMessage)SystemCommands.Decode(Convert.FromHexString(hex));

        Assert.True(message.WantsValues);
        Assert.Equal(hex, Convert.ToHexString(message.Encode().Span));
    }

    [Theory]
    [InlineData("13" + "29000000" + Attempt + "01" + "0900000000000000" + "00000000" + "00000000" + "00000000" + TwoParts)]
    [InlineData("14" + "08000000" + "0000000002000000" + TwoParts)]
    [InlineData("14" + "08000000" + "0000000002000000" + "0A" + "010000004C" + TwoParts)]
    [InlineData("02" + Attempt + Attempt + CommandId + Address + Steps)]
    [InlineData("15" + Id + Id + CommandId + Address + Steps)]
    [InlineData("16" + Id + Id + CommandId + Address + Steps + "0B000000")]
    [InlineData("17" + Attempt)]
    [InlineData("18" + Id)]
    [InlineData("19" + "02000000" + Attempt + Id)]
    public void MessageOfLevel5_KeepsItsBytes(string hex) =>
        Assert.Equal(hex, Convert.ToHexString(SystemCommands.Decode(Convert.FromHexString(hex)).Encode().Span));

    [Theory]
    [InlineData("14" + "08000000" + "0100000002000000" + TwoParts)]
    [InlineData("14" + "05000000" + "00000000" + TwoParts)]
    [InlineData("14" + "08000000" + "0000000002000000" + "18" + Id)]
    public void Plan_ThatDoesNotFit_IsRefused(string hex) =>
        Assert.Throws<InvalidFrameException>(() => SystemCommands.Decode(Convert.FromHexString(hex)));

    [Fact]
    public void SnapshotItemOfALastAgent_KeepsItsBytes()
    {
        string[] items =
        [
            "01" + Id + "0300000000000000" + CommandId + Address + "01000000" + Address + Steps + "01" + "00000000" + "00000000" + "00000000",
            "08" + Id + "0000000002000000",
        ];
        var table = new TransactionTable(StateScope.Key);

        Array.ForEach(items, item => TransactionCodec.Read(Convert.FromHexString(item), table, new MachineType<DirectoryMachine>()));

        Assert.Equal(new Delegation(0, 2), Assert.Single(table.Prepared).LastAgent);
        Assert.Equal(items, TransactionCodec.ItemsOf(table).Select(item => Convert.ToHexString(item.Span)));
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
