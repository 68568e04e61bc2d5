namespace Dike.Paxos.Tests;

/// <summary>When one member of three stands.</summary>
public sealed class ElectionTests
{
    private static readonly ConfigurationId One = ConfigurationId.First;
    private static readonly Ballot Living = new(1, 9, new ReplicaId(2));
    private readonly Effects _effects = new();

    [Theory]
    [InlineData(2, 4)]
    [InlineData(3, 8)]
    [InlineData(1, 10)]
    public void OnTick_FreshGroup_IsStaggeredByPriority(uint replica, int ticks) => Assert.Equal(ticks, Create(replica).TicksUntilStanding());

    [Fact]
    public void OnTick_HighestIsDown_TheNextGoesFirst()
    {
        Suspect suspect = Create(3);
        suspect.Members.SetUp(1, false);

        Assert.Equal(4, suspect.TicksUntilStanding());
    }

    /// <summary>One that reaches no quorum cannot be elected: waiting for it would lose time.</summary>
    [Fact]
    public void OnTick_HighestReachesNoQuorum_TheNextGoesFirst()
    {
        Suspect suspect = Create(3);
        suspect.Members.SetReachesQuorum(1, false);

        Assert.Equal(4, suspect.TicksUntilStanding());
    }

    [Fact]
    public void OnTick_AnotherHasTheNewerLog_GoesFirstWhateverItsPriority()
    {
        Suspect suspect = Create(2);
        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, Ballot.None, Ballot.None, new Slot(peer == 0 ? 7 : 0), Ballot.None, false);

        Assert.Equal(8, suspect.TicksUntilStanding());
    }

    [Fact]
    public void OnTick_LivingLeader_NeverStandsNorAsks()
    {
        Suspect suspect = Create(2);

        Assert.All(Enumerable.Range(0, 100), _ => Assert.False(suspect.Election.OnTick(isServed: true, mayStand: true)));
        Assert.Empty(_effects.SendsNow);
    }

    [Fact]
    public void OnTick_NoConnectedQuorum_NeverStandsNorAsks()
    {
        Suspect suspect = Create(2);
        suspect.Members.SetUp(0, false);
        suspect.Members.SetUp(2, false);

        Assert.Equal(-1, suspect.TicksUntilStanding());
        Assert.Empty(_effects.SendsNow);
    }

    [Fact]
    public void OnTick_MayNotStand_NeverDoes()
    {
        Suspect suspect = Create(2);

        Assert.All(Enumerable.Range(0, 100), _ => Assert.False(suspect.Election.OnTick(isServed: false, mayStand: false)));
    }

    /// <summary>One living leader in sight of one member is enough: it is asked, and nobody stands, whatever the ballots are.</summary>
    [Fact]
    public void OnTick_AMemberFollowsALivingLeader_AsksItInsteadOfStanding()
    {
        Suspect suspect = Create(3);
        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, Living, Living, new Slot(1), peer == 0 ? Living : Ballot.None, peer == 0);

        Assert.Equal(-1, suspect.TicksUntilStanding());
        Assert.Contains(_effects.SendsNow, send => send.Message is AskPrepare && send.To == Living.Owner);
    }

    /// <summary>The link to it may be cut for hours, and there may be thousands of groups.</summary>
    [Fact]
    public void OnTick_TheLivingLeaderIsOutOfReach_AsksEverMoreSeldomUntilSomethingChanges()
    {
        Suspect suspect = Create(3);
        suspect.Members.SetUp(1, false);
        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, Living, Living, new Slot(1), Living, true);
        Assert.All(Enumerable.Range(0, 1000), _ => Assert.False(suspect.Tick()));
        _effects.SendsNow.Clear();

        Assert.All(Enumerable.Range(0, 640), _ => Assert.False(suspect.Tick()));
        Assert.InRange(_effects.SendsNow.Count, 1, 2);
        Assert.DoesNotContain(_effects.SendsNow, send => send.Message is AskPrepare);

        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, Ballot.None, Ballot.None, Slot.None, Ballot.None, false);
        suspect.Election.OnViewChanged();
        Assert.Equal(4, suspect.TicksUntilStanding());
    }

    /// <summary>Others may not have noticed yet that it does not lead any more; it knows.</summary>
    [Fact]
    public void OnTick_OthersFollowThisReplicaItself_Stands()
    {
        Suspect suspect = Create(2);
        suspect.Answer = (_, nonce) => new ProbeAnswer(One, nonce, Living, Ballot.None, Slot.None, Living, true);

        Assert.Equal(4, suspect.TicksUntilStanding());
    }

    [Fact]
    public void OnTick_NobodyAnswers_NeverStands()
    {
        Suspect suspect = Create(2);
        suspect.Answer = (_, _) => null;

        Assert.Equal(-1, suspect.TicksUntilStanding());
    }

    /// <summary>A fixed wait shorter than a round would let suspects beat each other forever (Z17).</summary>
    [Fact]
    public void OnFailed_AgainAndAgain_WaitsLongerAndDiffersFromOthers()
    {
        Suspect one = Create(2);
        Suspect other = Create(3);
        one.TicksUntilStanding();
        other.TicksUntilStanding();
        int last = 0;
        for (int failure = 0; failure < 3; failure++)
        {
            one.Election.OnFailed(reachesTooFew: false);
            other.Election.OnFailed(reachesTooFew: false);
            int wait = one.TicksUntilStanding();
            Assert.True(wait > last, $"{wait} ticks after {last}");
            Assert.NotEqual(wait, other.TicksUntilStanding());
            last = wait;
        }

        one.Election.OnFailed(reachesTooFew: false);
        Assert.Equal(last, one.TicksUntilStanding());
        Assert.True(last <= 2 * new PaxosOptions().ElectionTimeoutTicks, $"{last} ticks");
    }

    [Fact]
    public void OnLinksChanged_AfterFailures_TriesAgainSoon()
    {
        Suspect suspect = Create(2);
        suspect.Election.OnFailed(reachesTooFew: false);
        suspect.Election.OnFailed(reachesTooFew: false);
        suspect.Election.OnFailed(reachesTooFew: false);

        suspect.Election.OnLinksChanged();

        Assert.Equal(4, suspect.TicksUntilStanding());
    }

    [Fact]
    public void Defer_AnotherCandidateHasThePromise_WaitsHalfATimeout()
    {
        Suspect suspect = Create(2);
        suspect.Election.OnTick(isServed: true, mayStand: true);

        suspect.Election.Defer();

        Assert.Equal(7, suspect.TicksUntilStanding());
    }

    [Fact]
    public void OnLeaderTick_RivalThatNobodyFollows_StandsAgain() =>
        Assert.Equal(LeaderOutlook.MustStandAgain, Create(2).Outlook(Living, hasRival: true));

    [Fact]
    public void OnLeaderTick_SomebodyLeadsAbove_IsReplaced()
    {
        Suspect suspect = Create(2);
        Ballot higher = new(2, 7, new ReplicaId(3));
        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, higher, higher, Slot.None, higher, true);

        Assert.Equal(LeaderOutlook.IsReplaced, suspect.Outlook(Living, hasRival: true));
    }

    [Fact]
    public void OnLeaderTick_Healthy_AsksNobody()
    {
        Assert.Equal(LeaderOutlook.Leads, Create(2).Outlook(Living, hasRival: false));
        Assert.Empty(_effects.SendsNow);
    }

    /// <summary>Old answers say little: a quorum that was heard before a pause does not count after it.</summary>
    [Fact]
    public void OnTick_MayStandAgainAfterAPause_AsksAnew()
    {
        Suspect suspect = Create(2);
        for (int tick = 1; tick < 4; tick++)
        {
            Assert.False(suspect.Tick());
        }

        Assert.False(suspect.Tick(mayStand: false));

        Assert.Equal(2, suspect.TicksUntilStanding());
    }

    [Fact]
    public void IsQuiet_WaitsAsksOrFailed_IsNot()
    {
        Suspect suspect = Create(2);
        Assert.False(suspect.Election.IsQuiet);
        Assert.False(suspect.Tick());
        Assert.False(suspect.Tick());
        Assert.True(suspect.Election.IsQuiet);
        Assert.False(suspect.Tick());
        Assert.False(suspect.Election.IsQuiet);

        suspect.Election.OnStanding();
        Assert.True(suspect.Election.IsQuiet);
        suspect.Election.OnFailed(reachesTooFew: false);
        suspect.Election.OnStanding();
        Assert.False(suspect.Election.IsQuiet);
        suspect.Election.OnTick(isServed: true, mayStand: true);
        Assert.True(suspect.Election.IsQuiet);
    }

    /// <summary>A wait that is over already is not begun anew.</summary>
    [Fact]
    public void OnLinksChanged_NothingWaits_StaysSo()
    {
        Suspect suspect = Create(2);
        suspect.Election.OnTick(isServed: true, mayStand: true);

        suspect.Election.OnLinksChanged();

        Assert.True(suspect.Election.IsQuiet);
    }

    [Fact]
    public void OnFailed_UpToThreeTimes_DoublesTheWait()
    {
        Suspect suspect = Create(2);
        suspect.TicksUntilStanding();
        List<int> waits = [];
        for (int failure = 0; failure < 4; failure++)
        {
            suspect.Election.OnFailed(reachesTooFew: false);
            waits.Add(suspect.TicksUntilStanding());
        }

        Assert.Equal([4, 8, 16, 16], waits);
    }

    [Fact]
    public void OnFailed_ReachesTooFew_KeepsOutUntilLinksChange()
    {
        Suspect suspect = Create(2);
        suspect.TicksUntilStanding();
        suspect.Election.OnFailed(reachesTooFew: true);
        Assert.Equal(42, suspect.TicksUntilStanding());

        suspect.Election.OnFailed(reachesTooFew: true);
        suspect.Election.OnLinksChanged();
        Assert.Equal(4, suspect.TicksUntilStanding());
    }

    /// <summary>Every tick once began a new round, so that no answer ever counted: a group with this timeout had no leader.</summary>
    [Fact]
    public void OnTick_ShortestTimeout_StillStands() => Assert.Equal(3, Create(2, 1).TicksUntilStanding());

    /// <summary>The outlook ends a question: the next one starts from nothing, and nothing keeps the group awake.</summary>
    [Fact]
    public void OnLeaderTick_RivalIsGoneOrDealtWith_IsQuiet()
    {
        Suspect suspect = Create(2);
        Ballot higher = new(2, 7, new ReplicaId(3));
        Assert.Equal(LeaderOutlook.MustStandAgain, suspect.Outlook(Living, hasRival: true));
        Assert.True(suspect.Election.IsQuiet);

        suspect.Answer = (peer, nonce) => new ProbeAnswer(One, nonce, higher, higher, Slot.None, higher, true);
        Assert.Equal(LeaderOutlook.IsReplaced, suspect.Outlook(Living, hasRival: true));
        Assert.True(suspect.Election.IsQuiet);
        Assert.Contains(_effects.SendsNow, send => send.Message is AskPrepare && send.To == higher.Owner);

        suspect.LeaderTick(Living, hasRival: true);
        Assert.False(suspect.Election.IsQuiet);
        Assert.Equal(LeaderOutlook.Leads, suspect.LeaderTick(Living, hasRival: false));
        Assert.True(suspect.Election.IsQuiet);
    }

    /// <summary>A quorum has answered, then the links went: there is nobody to be elected by.</summary>
    [Fact]
    public void OnLeaderTick_ApartFromTheQuorumThatAnswered_GoesOn()
    {
        Suspect suspect = Create(2);
        for (Patience patience = default; _effects.SendsNow.Count == 0; patience.Spend())
        {
            suspect.LeaderTick(Living, hasRival: true);
        }

        suspect.Members.SetUp(0, false);
        suspect.Members.SetUp(2, false);

        Assert.Equal(LeaderOutlook.Leads, suspect.LeaderTick(Living, hasRival: true));
    }

    [Fact]
    public void OnLeaderTick_NobodyAnswers_GoesOn()
    {
        Suspect suspect = Create(2);
        suspect.Answer = (_, _) => null;

        Assert.Equal(LeaderOutlook.Leads, suspect.Outlook(Living, hasRival: true));
    }

    private Suspect Create(uint self, int timeout = 10) => Suspect.Create(self, _effects, timeout);
}
