namespace Dike.Paxos.Tests;

public sealed class ChunkPaceTests
{
    private const int Most = 1_024;
    private ChunkPace _pace;

    [Fact]
    public void OnRequest_NoneIsRepeated_ChunksAreWhole() => Assert.All(Ask([.. Enumerable.Range(0, 20)]), bytes => Assert.Equal(Most, bytes));

    [Fact]
    public void OnRequest_RepeatedAgainAndAgain_HalvesDownToASixteenth() => Assert.Equal([1_024, 512, 256, 128, 64, 64], Ask(0, 0, 0, 0, 0, 0));

    [Fact]
    public void OnRequest_EightComeInTime_Doubles()
    {
        Ask(1, 2, 3, 3, 3);

        Assert.Equal([.. Enumerable.Repeat(256, 7), .. Enumerable.Repeat(512, 8), 1_024], Ask([.. Enumerable.Range(4, 16)]));
    }

    [Fact]
    public void OnRequest_TheLimitCannotBeHalved_IsOneByte()
    {
        _pace.OnRequest(Slot.None, 1);

        Assert.Equal(1, _pace.OnRequest(Slot.None, 1));
    }

    private int[] Ask(params int[] behind) => [.. behind.Select(after => _pace.OnRequest(new Slot(after), Most))];
}
