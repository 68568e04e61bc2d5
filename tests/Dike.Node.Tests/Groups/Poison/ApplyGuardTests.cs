using Dike.Node.Groups;
using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Tests.Groups.Poison;

/// <summary>The search for the slot that kills the process: wide, narrow, single, single again, quarantine.</summary>
public sealed class ApplyGuardTests
{
    private static readonly Slot Recovered = new(3_000);
    private readonly GroupOutputs _outputs = new();
    private readonly SkippedSlots _skipped = new();

    [Fact]
    public void Limit_CleanStart_HasNoMarks()
    {
        var guard = new ApplyGuard(GroupStart.Clean, Recovered);

        Assert.True(guard.Limit(Slot.First, _skipped, _outputs) > Recovered);
        Assert.Empty(_outputs.Marks);
    }

    [Fact]
    public void Limit_UncleanStart_MarksWideRangesAndClearsTheLast()
    {
        Assert.Equal(
            [new ApplyMark(new(1), new(1_024), 0), new ApplyMark(new(1_025), new(3_000), 0), ApplyMark.None],
            MarksOf(new GroupStart(true, ApplyMark.None)));
    }

    /// <summary>Each mark is a sync that the start waits for.</summary>
    [Fact]
    public void Limit_UncleanStartWithALongTail_TakesFewMarks() => Assert.InRange(MarksOf(new GroupStart(true, ApplyMark.None), new Slot(1_000_000)).Count, 60, 70);

    [Fact]
    public void Limit_BeforeTheMarkIsDurable_AllowsNothing()
    {
        var guard = new ApplyGuard(new GroupStart(true, ApplyMark.None), Recovered);

        Assert.Equal(Slot.None, guard.Limit(Slot.First, _skipped, _outputs));
        Assert.Equal(Slot.None, guard.Limit(Slot.First, _skipped, _outputs));
        Assert.Single(_outputs.Marks);
        guard.MarkDurable(_outputs.Marks[^1]);
        Assert.Equal(new Slot(1_024), guard.Limit(Slot.First, _skipped, _outputs));
    }

    [Fact]
    public void MarkDurable_AnotherThanTheLast_AllowsNothing()
    {
        var guard = new ApplyGuard(new GroupStart(true, ApplyMark.None), Recovered);
        guard.Limit(Slot.First, _skipped, _outputs);
        guard.MarkDurable(new ApplyMark(Slot.First, new Slot(5), 1));

        Assert.Equal(Slot.None, guard.Limit(Slot.First, _skipped, _outputs));
        Assert.Throws<InvariantViolatedException>(() => guard.MarkDurable(ApplyMark.None));
    }

    [Fact]
    public void Rest_EverythingDecidedIsApplied_TakesTheMarkBackAndMarksAnewLater()
    {
        var guard = new ApplyGuard(new GroupStart(true, ApplyMark.None), Recovered);
        guard.Limit(Slot.First, _skipped, _outputs);
        guard.MarkDurable(_outputs.Marks[^1]);
        guard.Rest(_outputs);
        guard.Rest(_outputs);

        Assert.Equal(2, _outputs.Marks.Count);
        Assert.Equal(ApplyMark.None, _outputs.Marks[^1]);
        Assert.Equal(Slot.None, guard.Limit(new Slot(500), _skipped, _outputs));
        Assert.Equal(new ApplyMark(new(500), new(2_547), 0), _outputs.Marks[^1]);
    }

    [Fact]
    public void Limit_DiedInAWideRange_IsNarrowThereAndWideElsewhere()
    {
        List<ApplyMark> marks = MarksOf(new GroupStart(true, new ApplyMark(new(1_025), new(2_048), 0)));

        Assert.Equal(new ApplyMark(new(1), new(1_024), 0), marks[0]);
        Assert.All(marks[1..33], mark => Assert.Equal(ApplyGuard.NarrowRange, mark.To.Value - mark.From.Value + 1));
        Assert.Equal(new ApplyMark(new(2_049), new(3_000), 0), marks[33]);
    }

    [Fact]
    public void Limit_DiedInANarrowRange_TriesEverySlotAlone()
    {
        List<ApplyMark> marks = MarksOf(new GroupStart(true, new ApplyMark(new(33), new(64), 0)));

        Assert.Equal(new ApplyMark(new(1), new(32), 0), marks[0]);
        Assert.Equal(Enumerable.Range(33, 32).Select(slot => new ApplyMark(new(slot), new(slot), 1)), marks[1..33]);
    }

    [Theory]
    [InlineData(0, 1, false)]
    [InlineData(1, 2, false)]
    [InlineData(2, 3, true)]
    [InlineData(3, 3, true)]
    [InlineData(4, 5, true)]
    [InlineData(5, 5, true)]
    public void Limit_DiedAtASingleSlot_TriesOnceMoreThenQuarantines(int attempt, int next, bool isQuarantined)
    {
        var guard = new ApplyGuard(new GroupStart(true, new ApplyMark(new(7), new(7), attempt)), Recovered);
        guard.Limit(Slot.First, _skipped, _outputs);
        guard.MarkDurable(_outputs.Marks[^1]);
        guard.Limit(new Slot(7), _skipped, _outputs);
        guard.MarkDurable(_outputs.Marks[^1]);

        Assert.Equal(new ApplyMark(new(7), new(7), next), _outputs.Marks[^1]);
        Assert.Equal(isQuarantined ? new Slot(7) : Slot.None, guard.Quarantined);
        Assert.Equal(isQuarantined ? Slot.None : new Slot(7), guard.Limit(new Slot(7), _skipped, _outputs));
    }

    [Fact]
    public void Limit_StoppedCleanlyWhileQuarantined_IsQuarantinedAgain()
    {
        var guard = new ApplyGuard(new GroupStart(false, new ApplyMark(new(1), new(1), 3)), Recovered);
        guard.Limit(Slot.First, _skipped, _outputs);

        Assert.Equal(Slot.First, guard.Quarantined);
    }

    [Fact]
    public void Limit_StoppedCleanlyUnderAMark_ForgetsIt()
    {
        var guard = new ApplyGuard(new GroupStart(false, new ApplyMark(new(1), new(1), 2)), Recovered);

        Assert.True(guard.Limit(Slot.First, _skipped, _outputs) > Recovered);
    }

    [Fact]
    public void Vouch_AnotherMemberHasPassedTheSlot_TriesOnceMore()
    {
        ApplyGuard guard = Quarantined(new GroupStart(true, new ApplyMark(new(1), new(1), 2)));

        guard.Vouch(Slot.None, _outputs);
        Assert.Equal(Slot.First, guard.Quarantined);
        guard.Vouch(new Slot(9), _outputs);
        guard.Vouch(new Slot(10), _outputs);

        Assert.Equal(Slot.None, guard.Quarantined);
        Assert.Equal([3, 4], _outputs.Marks.Select(mark => mark.Attempt));
        Assert.Equal(Slot.None, guard.Limit(Slot.First, _skipped, _outputs));
        guard.MarkDurable(_outputs.Marks[^1]);
        Assert.Equal(Slot.First, guard.Limit(Slot.First, _skipped, _outputs));
        guard.Rest(_outputs);
        Assert.Equal(ApplyMark.None, _outputs.Marks[^1]);
    }

    /// <summary>Or a slot that kills this process alone would kill it again with each word of the others.</summary>
    [Fact]
    public void Vouch_TheProcessDiedOfItAllTheSame_IsNeverTriedAgainByItself()
    {
        ApplyGuard guard = Quarantined(new GroupStart(true, new ApplyMark(new(1), new(1), 4)));

        guard.Vouch(new Slot(9), _outputs);

        Assert.Equal(Slot.First, guard.Quarantined);
        Assert.Single(_outputs.Marks);
    }

    [Fact]
    public void Limit_StoppedCleanlyBeforeTheVouchedSlotWasTried_MayBeVouchedForAgain()
    {
        ApplyGuard guard = Quarantined(new GroupStart(false, new ApplyMark(new(1), new(1), 4)));

        guard.Vouch(new Slot(9), _outputs);

        Assert.Equal(Slot.None, guard.Quarantined);
    }

    [Fact]
    public void Vouch_NothingIsInQuarantine_ChangesNothing()
    {
        var guard = new ApplyGuard(new GroupStart(true, ApplyMark.None), Recovered);
        guard.Limit(Slot.First, _skipped, _outputs);

        guard.Vouch(new Slot(9), _outputs);

        Assert.Single(_outputs.Marks);
        Assert.Throws<InvariantViolatedException>(() => guard.Retry(_outputs));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void Retry_OperatorSaysSo_BeginsAnew(int died)
    {
        ApplyGuard guard = Quarantined(new GroupStart(true, new ApplyMark(new(1), new(1), died)));

        guard.Retry(_outputs);

        Assert.Equal(Slot.None, guard.Quarantined);
        Assert.Equal(new ApplyMark(new(1), new(1), 1), _outputs.Marks[^1]);
    }

    /// <summary>Three deaths in a row, each in the moment in which the only slot that is left is applied: the first is under a range and accuses nobody.</summary>
    [Fact]
    public void Limit_OnlyOneSlotIsLeft_ADeathUnderItsRangeIsNoAttempt()
    {
        ApplyMark mark = ApplyMark.None;
        int starts = 0;
        for (ApplyGuard? guard = null; guard is null || guard.Quarantined == Slot.None; starts++)
        {
            guard = new ApplyGuard(new GroupStart(true, mark), new Slot(7));
            guard.Limit(new Slot(7), _skipped, _outputs);
            mark = _outputs.Marks[^1];
        }

        Assert.Equal([0, 1, 2, 3], _outputs.Marks.Select(each => each.Attempt));
        Assert.Equal(4, starts);
    }

    [Fact]
    public void Limit_QuarantinedSlotIsSkipped_GoesOnBehindIt()
    {
        var guard = new ApplyGuard(new GroupStart(true, new ApplyMark(new(1), new(1), 2)), Recovered);
        guard.Limit(Slot.First, _skipped, _outputs);
        _skipped.Learn(Slot.First, new Slot(50), Slot.None);

        Assert.Equal(Slot.First, guard.Limit(Slot.First, _skipped, _outputs));
        Assert.Equal(Slot.None, guard.Quarantined);
        guard.Limit(new Slot(2), _skipped, _outputs);
        Assert.Equal(new ApplyMark(new(2), new(1_025), 0), _outputs.Marks[^1]);
    }

    private ApplyGuard Quarantined(GroupStart start)
    {
        var guard = new ApplyGuard(start, Recovered);
        guard.Limit(Slot.First, _skipped, _outputs);
        Assert.Equal(Slot.First, guard.Quarantined);
        return guard;
    }

    /// <summary>All marks of a start that survives.</summary>
    private List<ApplyMark> MarksOf(GroupStart start, Slot? recovered = null)
    {
        Slot last = recovered ?? Recovered;
        var guard = new ApplyGuard(start, last);
        for (Slot next = Slot.First; next <= last + 1; next += 1)
        {
            if (guard.Limit(next, _skipped, _outputs) == Slot.None)
            {
                guard.MarkDurable(_outputs.Marks[^1]);
                Assert.True(guard.Limit(next, _skipped, _outputs) >= next);
            }
        }

        return _outputs.Marks;
    }
}
