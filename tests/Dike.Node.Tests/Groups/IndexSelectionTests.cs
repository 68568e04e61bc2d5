using Dike.Client;
using Dike.Node.Replicated;
using Dike.Node.Tests.Groups.Timers;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

[StateMachine, StateIndex("ByName", nameof(_name), IgnoreCase = [nameof(_name)])]
public sealed partial class NameTag
{
    private string _name = "";

    [Command]
    public void Set(string name) => _name = name;
}

/// <summary>The scans that release 0.4 lacked, on the wire and towards its tools.</summary>
public sealed class IndexSelectionTests
{
    private readonly AppliedMachine<NameTag> _tags = new();

    private IndexDefinition Index => _tags.AppliedRing.Contract.Indexes[0];

    [Fact]
    public void Selection_HasItsStoredBytes()
    {
        const string Stored = "14" + "00000000" + "00000000" + "0000000000000000"
            + "0600000042794e616d65" + "0d0000005f6e616d657e3a537472696e67" + "0100000000" + "0100000001" + "00"
            + "0100000000" + "01" + "01000000" + "01000000" + "03000000016100" + "010000006b" + "00000000" + "07000000" + "010000";
        IndexRange range = new IndexQuery(Index, [new AnyOf(["A", "a"])]).Within("k").Range;
        var scan = new Scan(ScanKind.SelectKeys) { Index = range with { Selection = range.Selection! with { Skip = 7, Counts = true } } };

        Scan read = Payloads.Decode(Convert.FromHexString(Stored), Scan.Read)!;

        Assert.All([scan, read], one => Assert.Equal(Stored, Convert.ToHexStringLower(Payloads.Encode(writer => Scan.Write(writer, one)).Span)));
    }

    [Fact]
    public void FiltersAndOwners_HaveTheirStoredBytes()
    {
        const string Start = "00000000" + "00000000" + "0000000000000000";
        const string Range = "0600000042794e616d65" + "0d0000005f6e616d657e3a537472696e67" + "00000000" + "0100000002" + "00"
            + "00000000" + "00" + "00" + "00000000" + "00000000" + "00000000" + "000000";
        var all = new IndexQuery(Index, []);
        (Scan Scan, string Bytes)[] stored =
        [
            (new(ScanKind.SelectCount) { Index = all.And(all).Range }, "18" + "01000000" + Range + "16" + Start + Range),
            (new(ScanKind.OwnerValue) { Owner = new("A", 7, "b") }, "2b" + Start + "0100000041" + "0700000000000000" + "0100000062"),
        ];

        foreach ((Scan scan, string bytes) in stored)
        {
            Scan read = Payloads.Decode(Convert.FromHexString(bytes), Scan.Read)!;
            Assert.All([scan, read], one => Assert.Equal(bytes, Convert.ToHexStringLower(Payloads.Encode(writer => Scan.Write(writer, one)).Span)));
        }

        Assert.Throws<InvalidFrameException>(() => Payloads.Decode(Convert.FromHexString("18" + "01000000" + Range + "02" + Start), Scan.Read));
    }

    [Fact]
    public void PlainRange_IsRefused_BecauseItWouldNotFold()
    {
        IndexRange range = new IndexQuery(Index, ["Ann"]).Range;

        Assert.Null(IndexReads.FindMismatch(new Scan(ScanKind.SelectKeys) { Index = range }, _tags.AppliedRing));
        Assert.Matches(
            "ByName.*answers no plain range",
            IndexReads.FindMismatch(new Scan(ScanKind.InspectIndex) { Index = range with { Selection = null } }, _tags.AppliedRing));
    }
}
