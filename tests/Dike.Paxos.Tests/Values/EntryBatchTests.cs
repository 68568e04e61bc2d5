namespace Dike.Paxos.Tests.Values;

public sealed class EntryBatchTests
{
    private static readonly EntryBatch Whole = new(new Slot(3), 1, EntryKind.Commands, new byte[] { 1, 2 });

    private static readonly EntryBatch[] Others =
        [Whole with { First = new Slot(4) }, Whole with { Count = 2 }, Whole with { Kind = EntryKind.StopSign }, Whole with { Payload = new byte[] { 1, 3 } }];

    [Fact]
    public void Equals_AnyDifference_Counts()
    {
        EntryBatch[] all = [.. FormsOf(Whole), .. Others.SelectMany(FormsOf)];

        Assert.All(all, one => Assert.Same(one, Assert.Single(all, other => other.Equals(one with { Payload = one.Payload.ToArray() }))));
        Assert.False(Whole.Equals(null));
    }

    [Fact]
    public void IsSameAs_WhereverThePayloadsAre_TellsBatchesApart() =>
        Assert.All(FormsOf(Whole), one =>
        {
            Assert.All(FormsOf(Whole), same => Assert.True(one.IsSameAs(same), $"{one} and {same}"));
            Assert.All(Others.SelectMany(FormsOf), other => Assert.False(one.IsSameAs(other), $"{one} and {other}"));
            Assert.False(one.IsSameAs(null));
        });

    [Fact]
    public void ToString_WithoutThePayload_HasItsLength() =>
        Assert.Equal(["Commands[3..3] 2B", "Commands[3..3] lost 2B", "Commands[3..3] 2B"], FormsOf(Whole).Select(batch => batch.ToString()));

    /// <summary>With its payload, with a lost one, and with a released one.</summary>
    private static EntryBatch[] FormsOf(EntryBatch batch)
    {
        LostPayload print = LostPayload.Of(batch.Payload.Span);
        return [batch, batch with { Payload = default, Lost = print }, batch with { Payload = default, Released = print }];
    }
}
