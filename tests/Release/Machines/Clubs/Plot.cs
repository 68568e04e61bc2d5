namespace Dike.Release;

/// <summary>Where a <see cref="Trip"/> stands when its history is stored.</summary>
public enum Plot
{
    /// <summary>It has completed.</summary>
    Completed,

    /// <summary>It waits for a signal, and has an unread one of another type.</summary>
    Signal,

    /// <summary>It waits for a signal that does not come in time.</summary>
    Timeout,

    Delay,

    /// <summary>Its effect is under way.</summary>
    Effect,

    /// <summary>Its request is under way.</summary>
    Request,

    /// <summary>One of two helpers has returned.</summary>
    Parallel,

    /// <summary>Two signals race.</summary>
    Race,

    /// <summary>A delay is about to win against a signal.</summary>
    RaceWithDelay,

    /// <summary>A helper with a <c>finally</c> has lost a race, and still waits.</summary>
    LostRace,

    /// <summary>Its child waits for a signal.</summary>
    Child,

    /// <summary>Likewise, and the next build cancels it.</summary>
    ChildToCancel,

    /// <summary>It waits for a signal, and the next build cancels it.</summary>
    ToCancel,

    /// <summary>A cancel waits for its effect.</summary>
    CancelPending,

    /// <summary>A cancel has thrown, and the first of two compensations is under way.</summary>
    CancelCompensating,

    /// <summary>A step was declined, and the first of two compensations is under way.</summary>
    Compensating,

    /// <summary>A step has failed it, and the next build retries it.</summary>
    Failed,

    /// <summary>The compensation of a cancel has failed it, and the next build retries it.</summary>
    FailedCompensation,

    /// <summary>It has started over with an unread signal, and now follows <see cref="Signal"/>.</summary>
    SecondRound,
}
