using Dike.Node.Groups.Divergence;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Tests.Groups.Divergence;

/// <summary>Who is right, by number; who must stop, and what he says.</summary>
public sealed class DivergenceWatchTests
{
    private readonly List<Difference> _differences = [];
    private readonly List<ReplicaId> _asked = [];

    [Fact]
    public void Reported_AllAgree_NobodyStops()
    {
        DivergenceWatch watch = Watch(3);

        Assert.Null(Pass(watch, 1, 10));
        Assert.Null(Report(watch, 2, 1, 10));
        Assert.Null(Report(watch, 3, 1, 10));
        Assert.Empty(_differences);
    }

    [Fact]
    public void Reported_OwnIsInTheMinority_StopsWithTheFirstDifferingRange()
    {
        DivergenceWatch watch = Watch(3);
        foreach (uint peer in new uint[] { 2, 3 })
        {
            Report(watch, peer, 1, 10);
        }

        Pass(watch, 1, 10);
        Pass(watch, 2, 20);
        Assert.Null(Report(watch, 2, 2, 99));

        string reason = Assert.IsType<string>(Report(watch, 3, 2, 99));

        Assert.Contains("differs from 2 of 3 members", reason, StringComparison.Ordinal);
        Assert.Contains("slots 2 to 2;", reason, StringComparison.Ordinal);
        Assert.Contains($"{20:x32}", reason, StringComparison.Ordinal);
        Assert.Contains($"{99:x32}", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Passed_OthersReportedFirst_StopsToo()
    {
        DivergenceWatch watch = Watch(5);
        foreach (uint peer in new uint[] { 2, 3, 4 })
        {
            Assert.Null(Report(watch, peer, 7, 99));
        }

        Assert.NotNull(Pass(watch, 7, 20));
    }

    [Fact]
    public void Reported_OneOtherDiffers_IsNotedOnceAndNobodyStops()
    {
        DivergenceWatch watch = Watch(3);
        Pass(watch, 1, 10);
        Pass(watch, 2, 20);
        Report(watch, 3, 1, 10);

        Assert.Null(Report(watch, 2, 1, 99));
        Assert.Null(Report(watch, 2, 2, 99));

        Difference difference = Assert.Single(_differences);
        Assert.Equal(new ReplicaId(2), difference.Member);
        Assert.Contains("slots 1 to 1;", difference.Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void Reported_AllDiffer_Stops()
    {
        DivergenceWatch watch = Watch(3);
        Pass(watch, 1, 10);
        Assert.Null(Report(watch, 2, 1, 11));

        Assert.Contains("no majority agrees", Report(watch, 3, 1, 12), StringComparison.Ordinal);
    }

    [Fact]
    public void Reported_FourMembersTwoAgainstTwo_Stops()
    {
        DivergenceWatch watch = Watch(4);
        Pass(watch, 1, 10);
        Report(watch, 2, 1, 10);
        Assert.Null(Report(watch, 3, 1, 11));

        Assert.Contains("no majority agrees", Report(watch, 4, 1, 11), StringComparison.Ordinal);
    }

    [Fact]
    public void Reported_TwoOfFiveDiffer_NotedWhileTheOthersAreSilent()
    {
        DivergenceWatch watch = Watch(5);
        Pass(watch, 1, 10);

        Assert.Null(Report(watch, 2, 1, 99));
        Assert.Null(Report(watch, 3, 1, 99));
        Assert.Equal([false, false], _differences.Select(difference => difference.IsOutvoted));
        Assert.NotNull(Report(watch, 4, 1, 99));
    }

    /// <summary>Whoever believes an accusation empties a directory.</summary>
    [Fact]
    public void Reported_OneDiffers_IsAccusedOnceAndOnlyByAMajority()
    {
        DivergenceWatch watch = Watch(3);
        Pass(watch, 1, 10);
        Report(watch, 2, 1, 99);
        Report(watch, 3, 1, 10);

        Pass(watch, 2, 20);
        Report(watch, 2, 2, 98);
        Report(watch, 3, 2, 20);

        Assert.Equal([(2u, false), (2u, true)], _differences.Select(difference => (difference.Member.Value, difference.IsOutvoted)));
    }

    [Fact]
    public void Reported_SameChainOtherStateHash_IsADifference()
    {
        DivergenceWatch watch = Watch(3);
        watch.Passed(new Checkpoint(new Slot(1), 10, 1), _differences);
        watch.Reported(new ReplicaId(2), new Checkpoint(new Slot(1), 10, null), _differences);
        Assert.Empty(_differences);

        watch.Reported(new ReplicaId(3), new Checkpoint(new Slot(1), 10, 2), _differences);

        Assert.Contains("and state", Assert.Single(_differences).Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void Reported_SameReportTwice_CountsOnce()
    {
        DivergenceWatch watch = Watch(5);
        Pass(watch, 1, 10);
        for (int i = 0; i < 5; i++)
        {
            Assert.Null(Report(watch, 2, 1, 99));
        }
    }

    [Fact]
    public void Reported_ByAStranger_IsIgnored()
    {
        DivergenceWatch watch = Watch(1);
        Pass(watch, 1, 10);

        Assert.Null(Report(watch, 9, 1, 99));
        Assert.Empty(_differences);
    }

    [Fact]
    public void Passed_MoreThanAreKept_ForgetsTheOldest()
    {
        DivergenceWatch watch = Watch(3);
        for (long slot = 1; slot <= DivergenceWatch.Capacity + 1; slot++)
        {
            Pass(watch, slot, 10);
        }

        Report(watch, 2, 1, 99);
        Assert.Empty(_differences);
        Report(watch, 2, 2, 99);
        Assert.Single(_differences);
    }

    [Fact]
    public void Ignore_TheStretchOfASkip_IsNotCompared()
    {
        DivergenceWatch watch = Watch(3);
        Pass(watch, 4, 10);
        watch.Ignore(new Slot(3), new Slot(6));

        Report(watch, 2, 4, 99);
        Report(watch, 3, 4, 99);
        Assert.Null(Pass(watch, 5, 10));
        Assert.Empty(_differences);
        Pass(watch, 7, 10);
        Report(watch, 2, 7, 99);
        Assert.Single(_differences);
    }

    /// <summary>The third is down: nobody will ever say which of the two is right.</summary>
    [Fact]
    public void Tick_TwoDifferAndTheThirdIsDown_StopsAfterTheGrace()
    {
        DivergenceWatch watch = Watch(3);
        Pass(watch, 1, 10);
        Assert.Null(Report(watch, 2, 1, 99));
        Assert.True(watch.IsOpen);

        Assert.Null(Tick(watch, DivergenceWatch.GraceTicks - 1, 1, 2));
        string reason = Assert.IsType<string>(Tick(watch, 1, 1, 2));

        Assert.Contains("2 of 3 have said", reason, StringComparison.Ordinal);
        Assert.False(watch.IsRefuted);
        Assert.Empty(_asked);
    }

    [Fact]
    public void Tick_TheThirdIsThereButSilent_IsAskedAndGivenMoreTime()
    {
        DivergenceWatch watch = Watch(3);
        Pass(watch, 1, 10);
        Report(watch, 2, 1, 99);

        Assert.Null(Tick(watch, DivergenceWatch.PatienceTicks - 1, 1, 2, 3));
        Assert.Equal(new ReplicaId(3), Assert.Single(_asked.Distinct()));
        Assert.NotNull(Tick(watch, 1, 1, 2, 3));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(99)]
    public void Tick_TheThirdHasSpoken_TheDifferenceIsDecided(int third)
    {
        DivergenceWatch watch = Watch(3);
        Pass(watch, 1, 10);
        Report(watch, 2, 1, 99);
        Tick(watch, DivergenceWatch.GraceTicks - 1, 1, 2);

        bool stops = Report(watch, 3, 1, (UInt128)third) is not null;

        Assert.Equal((third == 99, third == 99, false), (stops, watch.IsRefuted, watch.IsOpen));
        Assert.Null(Tick(watch, DivergenceWatch.PatienceTicks, 1, 2, 3));
    }

    /// <summary>Both crashed with entries that were not synced, and other ones were decided in their place since.</summary>
    [Fact]
    public void Gone_WhatWasSaidOfSlotsAhead_CountsNoMore()
    {
        DivergenceWatch watch = Watch(3);
        Pass(watch, 1, 10);
        Report(watch, 2, 1, 10);
        Report(watch, 2, 2, 99);
        Report(watch, 3, 2, 99);

        watch.Gone(new ReplicaId(2));
        watch.Gone(new ReplicaId(3));

        Assert.Null(Pass(watch, 2, 20));
        Assert.NotNull(Report(watch, 2, 1, 11) ?? Report(watch, 3, 1, 11));
    }

    [Fact]
    public void Tick_WhoDifferedHasLeft_NothingIsOpen()
    {
        DivergenceWatch watch = Watch(3);
        Pass(watch, 1, 10);
        Report(watch, 2, 1, 99);
        watch.MembersAre(new ReplicaId(1), [new ReplicaId(1), new ReplicaId(3)]);

        Assert.Null(Tick(watch, DivergenceWatch.PatienceTicks, 1));
        Assert.False(watch.IsOpen);
    }

    /// <summary>Who has not hashed its state agrees with neither side; counted for both, each would believe that it is the majority.</summary>
    [Fact]
    public void Reported_StatesDifferAndOneHasNoHash_StaysOpenUntilAllHaveHashedOneSlot()
    {
        DivergenceWatch watch = Watch(3);
        watch.Passed(new Checkpoint(new Slot(1), 10, 1), _differences);
        watch.Reported(new ReplicaId(2), new Checkpoint(new Slot(1), 10, null), _differences);
        watch.Reported(new ReplicaId(3), new Checkpoint(new Slot(1), 10, 2), _differences);
        Assert.True(watch.IsOpen);

        // Chains that agree say nothing about states that do not.
        Pass(watch, 2, 20);
        Report(watch, 2, 2, 20);
        Report(watch, 3, 2, 20);
        Assert.True(watch.IsOpen);

        watch.Passed(new Checkpoint(new Slot(3), 30, 4), _differences);
        watch.Reported(new ReplicaId(3), new Checkpoint(new Slot(3), 30, 5), _differences);
        Assert.NotNull(watch.Reported(new ReplicaId(2), new Checkpoint(new Slot(3), 30, 5), _differences));
        Assert.True(watch.IsRefuted);
    }

    [Fact]
    public void Latest_ManyCheckpoints_AreTheLastAndTheLastWithAState()
    {
        DivergenceWatch watch = Watch(3);
        Assert.Empty(watch.Latest);
        watch.Passed(new Checkpoint(new Slot(1), 10, 1), _differences);
        Assert.Equal([1], watch.Latest.Select(checkpoint => checkpoint.Slot.Value));

        for (long slot = 2; slot < 3 * DivergenceWatch.Capacity; slot++)
        {
            Pass(watch, slot, 10);
        }

        Assert.Equal([1, (3 * DivergenceWatch.Capacity) - 1], watch.Latest.Select(checkpoint => checkpoint.Slot.Value));
        watch.Restored();
        Assert.Empty(watch.Latest);
    }

    private string? Tick(DivergenceWatch watch, int ticks, params uint[] up)
    {
        string? reason = null;
        for (int tick = 0; tick < ticks && reason is null; tick++)
        {
            reason = watch.Tick(member => up.Contains(member.Value), _asked);
        }

        return reason;
    }

    private static DivergenceWatch Watch(int members) => new(new ReplicaId(1), [.. Enumerable.Range(1, members).Select(id => new ReplicaId((uint)id))]);

    private string? Pass(DivergenceWatch watch, long slot, UInt128 chain) => watch.Passed(new Checkpoint(new Slot(slot), chain, null), _differences);

    private string? Report(DivergenceWatch watch, uint from, long slot, UInt128 chain) =>
        watch.Reported(new ReplicaId(from), new Checkpoint(new Slot(slot), chain, null), _differences);
}
