using System.IO.Hashing;
using Dike.Node.Directory;
using Dike.Node.Replicated;

namespace Dike.Node.Tests.Groups;

/// <summary>The stored bytes of a claimed rule.</summary>
public sealed class UniqueFormatTests
{
    private const string Record = "0807060504030201 11000000 01";
    private static readonly ClaimedRule Claimed = new(0x0102030405060708, 17, HasDuplicates: true);

    [Fact]
    public void SystemCommand_HasTheGoldenBytes()
    {
        Assert.Equal(Bytes($"23 {Record}"), new MarkClaimed(Claimed).Encode().ToArray());
        Assert.Equal(new MarkClaimed(Claimed), SystemCommands.Decode(Bytes($"23 {Record}")));
    }

    [Fact]
    public void SnapshotSection_HasTheGoldenBytes()
    {
        var tables = new RecordTable(new MachineType<DirectoryMachine>());
        tables.ClaimedRules[Claimed.Rule] = Claimed;
        var cutter = new BlockCutter(1024);

        Assert.Single(new ClaimedRuleRecords().Save(tables, new StateHash(), new ContentWriter(cutter)));

        Assert.Equal(XxHash128.HashToUInt128(Bytes($"1600 01000000 0d000000 {Record}")), cutter.End());
    }

    private static byte[] Bytes(string hex) => Convert.FromHexString(string.Concat(hex.Split(' ')));
}
