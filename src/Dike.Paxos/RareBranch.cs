namespace Dike.Paxos;

/// <summary>
/// Situations that come up seldom and on which safety or progress depends. Each is marked at one place, by <see cref="Outbox.Mark"/>, and a long simulation must come to all of them:
/// otherwise it proves nothing about what is difficult. Their order means nothing.
/// </summary>
internal enum RareBranch
{
    /// <summary>A member without a leader hears that others follow one that is alive, and does not stand.</summary>
    OthersFollowLivingLeader,

    /// <summary>Members with newer logs or higher priorities had their time and did not stand: the next one does.</summary>
    BetterOnesDoNotStand,

    /// <summary>A member that a candidate asks has promised a higher ballot.</summary>
    CandidateIsOutbid,

    /// <summary>A candidate gives up because no quorum promises in time.</summary>
    PromisesAreTooFew,

    /// <summary>A quorum has promised, but too many of it may have forgotten votes: the candidate waits for all members.</summary>
    TooManyAreInDoubt,

    /// <summary>A candidate has fetched the newest log from another member, and leads with it.</summary>
    NewestLogIsPulled,

    /// <summary>The newest log is too long for one message: the candidate asks for the next part.</summary>
    NewestLogComesInParts,

    /// <summary>What a candidate lacks is cut from the newest log: it needs the snapshot first.</summary>
    NewestLogIsCut,

    /// <summary>The member whose log a candidate fetches goes, falls silent, or cannot read it: the other logs are looked at again.</summary>
    NewestLogIsLost,

    /// <summary>A leader with a quorum promises nothing to a candidate.</summary>
    LeaderTurnsCandidateAway,

    /// <summary>A member that follows a living leader promises nothing to a candidate.</summary>
    FollowerTurnsCandidateAway,

    /// <summary>Nothing but a lease, granted or held, keeps a member from promising a ballot.</summary>
    LeaseBarsCandidate,

    /// <summary>The member to which a leader hands over stands at once.</summary>
    SuccessorStands,

    /// <summary>A successor does not take over in time, or its link breaks: the leader leads on.</summary>
    HandOverFails,

    /// <summary>A leader that may not lead any more hands over.</summary>
    UnfitLeaderHandsOver,

    /// <summary>A higher ballot was promised in which nobody leads: the leader stands again above it.</summary>
    LeaderStandsAgain,

    /// <summary>A leader finds out that somebody leads in a higher ballot.</summary>
    LeaderIsReplaced,

    /// <summary>A leader begins with entries of earlier ballots that it does not know to be decided.</summary>
    UndecidedEntriesAreAdopted,

    /// <summary>A leader begins with a log that ends its configuration.</summary>
    EpochBeginsBehindStopSign,

    /// <summary>A follower that may have forgotten votes comes back with less than it had acknowledged.</summary>
    VoteInDoubtIsTakenBack,

    /// <summary>A member that may have forgotten votes has taken over a leader's whole log.</summary>
    DoubtEnds,

    /// <summary>A follower misses a part of its leader's stream and asks for a new place in it.</summary>
    StreamHasGap,

    /// <summary>The leader's node is there, but nobody on it gives a follower a place in a stream.</summary>
    LeaderDoesNotAnswer,

    /// <summary>A follower takes over a log that was too long for one message.</summary>
    LeaderLogComesInParts,

    /// <summary>What a follower lacks is cut from its leader's log.</summary>
    FollowerNeedsSnapshot,

    /// <summary>Another log takes the place of entries that were accepted here and not known to be decided.</summary>
    AcceptedEntriesAreDropped,

    /// <summary>What others have decided takes the place of what was accepted here.</summary>
    LearnedEntriesReplaceOwn,

    /// <summary>An installed snapshot ends within the log: what follows it stays only if it is the same log's.</summary>
    SnapshotLandsWithinLog,

    /// <summary>A leader or candidate stops because what others have decided is put into its log.</summary>
    RoleEndsForWhatOthersDecided,

    /// <summary>A leader stops because a snapshot ahead of what it has decided is installed.</summary>
    LeaderInstallsSnapshot,

    /// <summary>The clock cannot be trusted while a lease is held.</summary>
    LeaseIsDropped,

    /// <summary>A quorum grants a lease that was dropped, or is over, by then.</summary>
    GrantsComeTooLate,

    /// <summary>No quorum confirms the reads that wait: it is asked again.</summary>
    ReadRoundIsRepeated,

    /// <summary>Reads wait for a quorum when their leader's epoch ends: they are refused.</summary>
    EpochEndsWithReads,

    /// <summary>A leader asks a member that has promised a higher ballot to confirm its reads.</summary>
    DeposedLeaderWantsToRead,

    /// <summary>A follower's place in the stream begins anew while it asks how far the log is decided.</summary>
    BoundedReadIsAskedAnew,

    /// <summary>What a replica that learns lacks is cut from the log of the one it asked.</summary>
    LearnerNeedsSnapshot,

    /// <summary>Whoever was asked for what is decided does not answer in time.</summary>
    LearnerAsksSomebodyElse,

    /// <summary>An answer brings what has come from elsewhere meanwhile.</summary>
    AnswerToLearnerIsStale,

    /// <summary>A member finds out from a message that its configuration is over.</summary>
    VoterHearsOfLaterConfiguration,

    /// <summary>A replica that has left hears that the members have gone on without it: it may rest.</summary>
    MembersGoOnWithoutOneThatLeft,

    /// <summary>A replica that does not vote is to be admitted under another id than it was before.</summary>
    NewcomerIsAdmittedAnew,

    /// <summary>The disk has lost entries of the log: the others are asked for them.</summary>
    LostPayloadIsAskedFor,

    /// <summary>Somebody does not show that it knows its configuration to be over: it is told again.</summary>
    EndOfConfigurationIsToldAgain,

    /// <summary>Somebody was told so often that its configuration is over that it is given up.</summary>
    EndOfConfigurationIsToldInVain,

    /// <summary>What a follower lacks has left the leader's memory: it is read from the store.</summary>
    FollowerIsFedFromTheStore,

    /// <summary>Another incarnation has replaced an absent member, so elections stop waiting for it.</summary>
    ReplacedMemberIsGivenUp,
}
