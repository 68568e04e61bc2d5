namespace Dike.Wire;

/// <summary>The first byte of a call to Dike itself, not to a machine. Ordinals of the wire and of the log: never reused.</summary>
internal enum SystemCommandKind : byte
{
    Begin = 1,
    Prepare = 2,
    Finish = 3,
    Ask = 4,
    Decide = 5,
    Forget = 6,
    Resume = 7,
    BeginWithValues = 8,
    PrepareWithValues = 9,

    /// <summary>Only in logs: the layout of the parts of other machines, then a Begin. Needs <see cref="FeatureLevels.Revisions"/>.</summary>
    Described = 10,

    // The outbox and events. These need FeatureLevels.Outbox.
    Messages = 11,
    Results = 12,
    Acknowledge = 13,
    GiveUp = 14,
    OutboxOrder = 15,
    ConfigureFeed = 16,
    Consumed = 17,
    ConsumerOrder = 18,

    // These need FeatureLevels.FastTransactions. The first two are only in logs, before a Begin and its layout.
    Voted = 19,
    Delegated = 20,
    Commit = 21,
    CommitWithValues = 22,
    Abandon = 23,
    Restart = 24,
    ForgetAll = 25,

    // These need FeatureLevels.Background.
    PlanSchedule = 26,
    StartConsumer = 27,
    ConsumerProgress = 28,
    TimeOutRequests = 29,
    Purge = 33,

    /// <summary>Needs <see cref="FeatureLevels.SessionReleases"/>.</summary>
    ReleaseResults = 34,

    /// <summary>Needs <see cref="FeatureLevels.UniqueRules"/>.</summary>
    MarkClaimed = 35,

    // These need FeatureLevels.EffectControl.
    CountAttempt = 40,
    SaveHeartbeat = 41,

    // These need FeatureLevels.Splits.
    Seal = 42,
    Unseal = 43,

    /// <summary>Needs <see cref="FeatureLevels.WithdrawnCalls"/>.</summary>
    WithdrawCall = 44,

    /// <summary>Only in logs: an empty plan, then a Begin. Needs <see cref="FeatureLevels.Procedures"/>.</summary>
    SingleEntry = 48,

    /// <summary>Only in logs: messages of a ring in the same shared log. Needs <see cref="FeatureLevels.SharedLogs"/>.</summary>
    LocalMessages = 49,

    /// <summary>Only in logs: results, of which the first runs in this slot. Needs <see cref="FeatureLevels.PromptResults"/>.</summary>
    LocalResults = 50,

    /// <summary>Needs <see cref="FeatureLevels.SavedAttempts"/>.</summary>
    SaveAttempts = 51,

    /// <summary>Needs <see cref="FeatureLevels.LapsedTickets"/>.</summary>
    LapseTicket = 56,
}
