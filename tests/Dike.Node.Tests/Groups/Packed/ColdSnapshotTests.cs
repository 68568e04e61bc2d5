using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Groups.Snapshots;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Packed;

/// <summary>Snapshots copy the bytes of cold keys, and a load puts them straight into pages.</summary>
public sealed class ColdSnapshotTests
{
    private static readonly string[] Letters = ["\0", "a", "b", "\u00E9", "\uE000", "\uFFFD", "\U00010000", new('x', 200)];

    private readonly MachineType<Fragile> _type = new();
    private readonly AppliedRing _applier;

    public ColdSnapshotTests()
    {
        var group = new GroupHarness(1, options: new GroupOptions { ClusterLevel = () => FeatureLevels.Records }, machine: _type);
        uint add = _type.Contract.Methods.Single(method => !method.IsQuery).Tag;
        Caller caller = group.NewCaller();

        // Slots from 128 on take two bytes.
        for (int count = 0; count < 130; count++)
        {
            group.CallLeader(caller.Command(add, 0, "first") with { Machine = nameof(Fragile) });
        }

        _applier = group.Leader!.Core.AppliedRing;
    }

    private StateTable States => _applier.States;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 300)]
    [InlineData(3, 5_000)]
    public void Snapshot_WhileKeysComeChangeAndGo_HasTheStateOfItsSlot(int seed, int budget)
    {
        var random = new Random(seed);
        for (int round = 0; round < 4; round++)
        {
            Change(random, 1_500);
            UInt128 hash = _applier.ComputeHash();
            string[] keys = [.. States.Keys];
            var writer = new SnapshotWriter(_applier, 1, nameof(Fragile), 0, blockBytes: 4_096);
            Change(random, 200 * round);
            while (!writer.IsDone)
            {
                Change(random, 3);
                writer.Continue(budget);
            }

            RestoredState loaded = SnapshotLoader.Load(ContentOf(writer), 1, _type);
            var restored = new AppliedLog(_applier.Description, _type, default).Own;
            restored.AppliedLog.Restore(loaded);

            Assert.Equal(keys, restored.States.Keys, StringComparer.Ordinal);
            Assert.Equal((hash, hash), (loaded.Hash, restored.ComputeHash()));
            Assert.Equal((0L, false), (writer.BytesAside, States.IsCaptured));
        }
    }

    [Fact]
    public void WriteAndLoad_AllocateOnlyBlocksAndPages()
    {
        const int Keys = 20_000;
        for (int key = 0; key < Keys; key++)
        {
            States.Replace($"account-{key}", new Fragile());
            Assert.True(States.TryCapture($"account-{key}", out _, out _));
        }

        var writer = new SnapshotWriter(_applier, 1, nameof(Fragile), 0, blockBytes: 4_096);
        long before = GC.GetAllocatedBytesForCurrentThread();
        writer.Continue(int.MaxValue);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, writer.Bytes + (16 * Keys));

        SnapshotContent content = ContentOf(writer);
        before = GC.GetAllocatedBytesForCurrentThread();
        StateTable loaded = SnapshotLoader.Load(content, 1, _type).Tables.States;
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, loaded.MemoryBytes + (16 * Keys));
        Assert.InRange(loaded.MemoryBytes, 1, States.Pages!.Bytes);
    }

    private static SnapshotContent ContentOf(SnapshotWriter writer) =>
        RestoreEquivalenceTests.Content(writer.End(), [.. writer.TakeBlocks().SelectMany(block => block.Bytes.ToArray())]);

    private void Change(Random random, int count)
    {
        for (; count > 0; count--)
        {
            string key = string.Concat(random.GetItems(Letters, random.Next(4)));
            States.Applying = new(random.NextInt64(_applier.Applied.Value - 8, _applier.Applied.Value));
            switch (States.Contains(key) ? random.Next(6) : 0)
            {
                case 0:
                    States.Replace(key, new Fragile());
                    break;
                case 1:
                    States.Replace(key, null);
                    break;
                case 2:
                    Assert.True(States.TryCapture(key, out _, out _));
                    States.Live.Remove(key);
                    break;
                case 3:
                    // A command that fails.
                    States.BeforeChange(key, ref States.At(key));
                    break;
                default:
                    States.BeforeChange(key, ref States.At(key));
                    ((Fragile)States.Find(key)!).Add(1);
                    States.NoteChange(ref States.At(key), 0);
                    break;
            }
        }
    }
}
