using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Groups.Snapshots;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Packed;

public sealed class EvictionTests
{
    private readonly MachineType<Fragile> _type = new();
    private readonly GroupHarness _group;
    private readonly Caller _caller;
    private int _level = FeatureLevels.Records;

    public EvictionTests()
    {
        _group = new GroupHarness(1, options: new GroupOptions { ClusterLevel = () => _level }, machine: _type);
        _caller = _group.NewCaller();
    }

    private AppliedRing AppliedRing => _group.Leader!.Core.AppliedRing;

    [Theory]
    [InlineData(20, long.MaxValue, 20)]
    [InlineData(1000, 5000, 25)]
    [InlineData(1, 1, CacheLimits.LeastKeys)]
    public void Cache_StaysWithinItsLimits_AndKeepsTheBusyKey(int keys, long bytes, int mostLive)
    {
        _type.Cache.Reset(keys, bytes);
        for (int step = 0; step < 400; step++)
        {
            Add($"key{step % 100}", 1);
            Add("busy", 0);
            Assert.InRange(AppliedRing.States.Live.Count, 1, mostLive + 2);
        }

        Assert.All(AppliedRing.States.KeysFrom("key"), key => Assert.Equal(4, Look(key).Read()));
        Assert.Same(Look("busy"), Look("busy"));
        Assert.Equal(101, AppliedRing.States.Count);
    }

    [Fact]
    public void GroupOfAnOlderRelease_EvictsNothing()
    {
        (_level, _type.Cache.EvictsNow) = (3, () => true);
        Add("key", 1);
        Assert.Equal(1, AppliedRing.States.Live.Count);

        _level = FeatureLevels.Records;
        Add("other", 1);

        Assert.Equal((0, 1L), (AppliedRing.States.Live.Count, Look("key").Read()));
    }

    [Theory]
    [InlineData(Fragile.Refused)]
    [InlineData(Fragile.Altered)]
    public void Machine_ThatAnImportWouldNotGiveBack_StaysLive(long value)
    {
        _type.Cache.EvictsNow = () => true;
        Add("key", value);
        Assert.Equal(1, AppliedRing.States.Live.Count);

        Add("key", -1);

        Assert.Equal((0, value - 1), (AppliedRing.States.Live.Count, Look("key").Read()));
    }

    [Fact]
    public void Load_ImportsNothing_AndAFailedImportIsNeverACommandsResult()
    {
        Add("key", Fragile.Refused);
        RestoredState loaded = SnapshotLoader.Load(RestoreEquivalenceTests.Write(AppliedRing, 1), 1, _type);
        var restored = new AppliedLog(AppliedRing.Description, _type, default).Own;
        restored.AppliedLog.Restore(loaded);

        Assert.Equal(AppliedRing.ComputeHash(), restored.ComputeHash());
        Assert.Equal(CallStatus.Failed, restored.Query(Call("key", 0, isQuery: true)).Status);
        var batch = BatchCodec.Encode(new BatchHeader(1, 0, 0, long.MaxValue, 0), [LogEntry.Command(Call("key", 1), default)]);
        string error = Assert.Throws<GroupHaltedException>(
            () => restored.AppliedLog.Apply(new(restored.Applied + 1, 1, Dike.Paxos.EntryKind.Commands, batch), [], new GroupOutputs())).Message;
        Assert.Contains("'key' cannot be imported", error, StringComparison.Ordinal);
    }

    [Fact]
    public void Page_ReadsOnlyItsKeys_AndLeavesThemCold()
    {
        _type.Cache.EvictsNow = () => true;
        Array.ForEach(["a", "b", "c"], key => Add(key, 1));
        _type.Cache.EvictsNow = null;
        Scan scan = new Scan(ScanKind.Values, After: "a").Limited(1, skipsRejected: true);

        StoredResult page = Scans.Run(Call("*", 0, isQuery: true) with { Arguments = default, Scan = scan }, scan, AppliedRing, 0);

        Assert.Equal("01" + "0100000062" + "080000000100000000000000" + "0001", Convert.ToHexString(page.Value.Span));
        Assert.Equal((-4, 0), (scan.ReadIndex, AppliedRing.States.Live.Count));
    }

    private Fragile Look(string key) => (Fragile)AppliedRing.States.Find(key, caches: false)!;

    private void Add(string key, long amount) => _group.CallLeader(Call(key, amount));

    private Call Call(string key, long amount, bool isQuery = false) =>
        _caller.Command(_type.Contract.Methods.Single(method => method.IsQuery == isQuery).Tag, amount, key) with { Machine = nameof(Fragile) };
}
