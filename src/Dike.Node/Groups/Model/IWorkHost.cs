using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>How far effects and consumers can rely on the application's services.</summary>
internal enum HostPhase
{
    Running,

    Starting,

    /// <summary>The host has used half of the time for its stop.</summary>
    Stopping,
}

/// <summary>The node that runs a group's attempts. Times are monotonic. Thread-safe.</summary>
internal interface IWorkHost
{
    HostPhase Phase { get; }

    /// <summary>How long a planned handover waits for running attempts.</summary>
    long DrainMs { get; }

    /// <summary>Until when the node's stop waits for them. <see cref="long.MaxValue"/> unless it stops.</summary>
    long StopByMs { get; set; }

    /// <summary>Takes back an attempt that still waits for its turn.</summary>
    bool TryRecall(WorkAttempt attempt);

    /// <summary>True if an attempt has not begun, and now never will, in whichever queue it waits.</summary>
    bool TryWithdraw(WorkAttempt attempt);

    /// <summary>Lets an attempt begin that the log has counted, unless it was withdrawn.</summary>
    void Permit(WorkAttempt attempt);

    /// <summary>Says that an attempt which has begun is the last, and perhaps cancels its token. The group still hears of its end.</summary>
    void MakeLast(WorkAttempt attempt, bool interrupts);

    /// <summary>When the next attempt starts, if all wait for the rate limit; otherwise 0.</summary>
    long NextStartMs(AttemptPolicy policy);
}
