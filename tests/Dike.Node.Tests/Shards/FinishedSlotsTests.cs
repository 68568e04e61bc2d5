using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

public sealed class FinishedSlotsTests : IDisposable
{
    private static readonly GroupId Group = new(7);
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void Slot_IsKnownOnlyOnceItCoversEarlierRuns_AndNeverFalls()
    {
        Run(1, slots => slots.Note(Group, new Slot(5), coversEarlierRuns: false));
        Assert.Null(Read(2));

        Run(3, slots => slots.Note(Group, new Slot(9), coversEarlierRuns: true));
        Run(4, slots => slots.Note(Group, new Slot(2), coversEarlierRuns: true));
        Assert.Equal(new Slot(9), Read(5));
    }

    [Theory]
    [InlineData("another start in between")]
    [InlineData("another start of the machine")]
    [InlineData("damage")]
    [InlineData("a full disk")]
    [InlineData("a deletion")]
    public void Slot_IsNotKnownAfter(string change)
    {
        Run(1, slots =>
        {
            slots.Note(Group, new Slot(9), coversEarlierRuns: true);
            slots.Tick(hasSpace: change != "a full disk");
            slots.Forget(change == "a deletion" ? Group : new GroupId(8));
        });
        byte[] content = File.ReadAllBytes(_path);
        content[2] ^= (byte)(change == "another start of the machine" ? 1 : 0);
        content[3 * sizeof(long)] ^= (byte)(change == "damage" ? 1 : 0);
        File.WriteAllBytes(_path, content);

        ulong boot = change == "another start in between" ? 3UL : 2;
        Assert.Null(Read(boot));
        Assert.Null(Read(boot + 1));
    }

    [Fact]
    public void Groups_BeyondTheMemory_AreNotKnown()
    {
        Run(1, slots => Array.ForEach([.. Enumerable.Range(1, 5_000)], group => slots.Note(new GroupId(group), new Slot(group), true)));

        Run(2, slots => Assert.Equal((new Slot(4_000), null), (slots.Of(new GroupId(4_000)), slots.Of(new GroupId(5_000)))));
    }

    private Slot? Read(ulong boot)
    {
        Slot? slot = null;
        Run(boot, slots => slot = slots.Of(Group));
        return slot;
    }

    private void Run(ulong boot, Action<FinishedSlots> run)
    {
        using MappedMemory memory = MappedMemory.TryOpen(_path)!;
        run(new FinishedSlots(memory, boot));
    }
}
