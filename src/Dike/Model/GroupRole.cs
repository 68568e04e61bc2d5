namespace Dike;

/// <summary>What a node's replica is in its group.</summary>
public enum GroupRole
{
    /// <summary>A member that votes, and does not lead.</summary>
    Follower = 0,

    /// <summary>The member that takes commands, as far as it knows itself.</summary>
    Leader = 1,

    /// <summary>It takes in what is decided, and has no vote yet.</summary>
    Learner = 2,

    /// <summary>It was a member, and nobody needs it any more.</summary>
    Retired = 3,

    /// <summary>It has halted, or could not be opened, and takes part in nothing; <see cref="GroupStatus.Problem"/> says why.</summary>
    Halted = 4,
}
