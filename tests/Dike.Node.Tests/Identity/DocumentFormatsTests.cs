using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Groups.Poison;
using Dike.Node.Identity;
using Dike.Node.Persistence;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Node.Tests.Running;
using Dike.Node.Tests.Wire;
using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Tests.Identity;

/// <summary>The bytes of the documents that a node keeps about itself and the others: a later build must read what this one has written.</summary>
public sealed class DocumentFormatsTests : IDisposable
{
    private static readonly GroupId Group = new(7);
    private static readonly NodeIdentity Self = new("a", 0x11, 4);
    private static readonly ClusterMembership Cluster = new(
        new Guid("01020304-0506-4708-890a-0b0c0d0e0f10"), "orders", [new("a", 0x11, new ReplicaId(1)), new("b", 0x22, new ReplicaId(2)), new("c", 0x33, new ReplicaId(3))]);

    private readonly TemporaryDirectory _place = new();
    private readonly DataDirectory _directory;

    public DocumentFormatsTests() => _directory = DataDirectory.Open(_place.Path);

    [Theory]
    [InlineData("membership")]
    [InlineData("roster")]
    [InlineData("peer-boots")]
    [InlineData("applying-7")]
    [InlineData("diverged-7")]
    [InlineData("stopped")]
    [InlineData("recovering")]
    [InlineData("copy")]
    [InlineData("log-store")]
    [InlineData("store")]
    [InlineData("contracts")]
    [InlineData("clean-stop")]
    [InlineData("set-aside")]
    public void Write_EachDocument_GivesTheGoldenBytes(string name)
    {
        WriteAll();

        GoldenFile.Matches($"Identity/Golden/{name}.hex", _directory.ReadDocument(name));
    }

    public void Dispose()
    {
        _directory.Dispose();
        _place.Dispose();
    }

    private void WriteAll()
    {
        ImmutableArray<Member> members = [new(new ReplicaId(1), 3, "a", 0x11), new(new ReplicaId(7), 2, "b", 0x44), new(new ReplicaId(3), 1, "c", 0x33)];
        new Roster(_directory, Cluster, Self).Decided(new ConfigurationId(2), members);
        var boots = new PeerBoots(_directory);
        Assert.Null(boots.Refuse("b", 0x44, 5, 0xB5, boots.Moment, []));
        Assert.Null(boots.Refuse("c", 0x33, 9, 0xC9, boots.Moment, []));
        Assert.NotNull(boots.Refuse("c", 0x33, 8, 0xC8, boots.Moment, []));
        var marks = new ApplyMarks(_directory, Self, new ShardQueue(16));
        marks.Save(Group, new ApplyMark(new Slot(5), new Slot(9), 2));
        marks.SaveRefutation(Group, "slots 5 to 8");
        marks.Stopped();
        new RecoveryMark(new Guid("11121314-1516-4718-991a-1b1c1d1e1f20"), BeginsLostAnew: true).Write(_directory);
        new CopyMark(Cluster.ClusterId, "a:1").Write(_directory);
        new StoreWitness(_directory).Recovered("MyStore", records: 1);
        StateMachineCollection machines = new StateMachineCollection().Add(new ContractAlone("Purse machine | key | 1 | 1\n"));
        new StoredContracts(_directory, "a", machines, _ => false, NullLogger.Instance).Admit();
        new CleanStops(_directory, Self).Write(new Dictionary<GroupId, CleanStop> { [Group] = new(new Slot(9), 0xA1) });
        SettingAside.Begin(_directory, "damaged-11");
        var output = new System.Buffers.ArrayBufferWriter<byte>();
        Cluster.Write(new Dike.Wire.WireWriter(output));
        _directory.WriteDocument("membership", output.WrittenSpan);
    }
}
