using Dike.Paxos;

namespace Dike.Node.Groups.Poison;

/// <summary>How the process that ran the group before this one ended.</summary>
/// <param name="IsUnclean">It did not stop by itself: it was killed, or it died, perhaps of a command; or it halted this group.</param>
/// <param name="Mark">The last mark that it made durable; <see cref="ApplyMark.None"/> if there is none.</param>
internal readonly record struct GroupStart(bool IsUnclean, ApplyMark Mark)
{
    public static GroupStart Clean => default;

    /// <summary>How this replica was found to differ from the majority of the members, in this run or one before, or null.</summary>
    public string? Refutation { get; init; }

    /// <summary>Null unless it is known how far earlier runs have applied the log.</summary>
    public CleanStop? Stop { get; init; }

    /// <inheritdoc cref="Messages.DeployReport.AcceptsReplay"/>
    public bool AcceptsReplay { get; init; }

    /// <summary>No earlier run has shown the effect of a later slot to anybody. Null if that is not known, as after a loss of power.</summary>
    public Slot? FinishedThrough { get; init; }

    /// <summary>The last slot at which an earlier run may have died. One that it has named need not be in the recovered log.</summary>
    public Slot LastSuspect(Slot recovered) => Mark.Attempt > 0 && Mark.To > recovered ? Mark.To : recovered;
}
