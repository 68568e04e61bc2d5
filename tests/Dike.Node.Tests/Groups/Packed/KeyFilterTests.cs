using Dike.Node.Packed;
using Dike.Node.Stored;

namespace Dike.Node.Tests.Groups.Packed;

public sealed class KeyFilterTests
{
    private const int BatchBytes = 16 << 10;
    private const int BatchKeys = 200;

    [Fact]
    public void ManyBatches_KeepEveryKey_AndRuleOutMostOthers()
    {
        const int Keys = 100 * BatchKeys;

        KeyFilter filter = Fill(Keys)!;

        Assert.All(Enumerable.Range(0, Keys), key => Assert.True(filter.MayHave(BitConverter.GetBytes(key))));
        Assert.InRange(Enumerable.Range(Keys, Keys).Count(key => filter.MayHave(BitConverter.GetBytes(key))), 0, Keys / 20);
        Assert.False(KeyFilter.Empty.MayHave(BitConverter.GetBytes(0)));
    }

    [Fact]
    public void LayerThatIsTooLarge_HasNoFilter() => Assert.Null(Fill(200 * BatchKeys));

    private static KeyFilter? Fill(int keys)
    {
        KeyFilter? filter = KeyFilter.Empty;
        foreach (int[] chunk in Enumerable.Range(0, keys).Chunk(BatchKeys))
        {
            var batch = new PackedMap();
            Array.ForEach(chunk, key => batch.Put(BitConverter.GetBytes(key), valueBytes: 0));
            filter = filter?.With(batch, BatchBytes);
        }

        return filter;
    }
}
