namespace Dike;

/// <summary>A replica's part in a deploy. A replica whose build cannot apply its group's log still votes, but serves no calls.</summary>
public enum DeployState
{
    /// <summary>The replica does not wait for a deploy.</summary>
    None,

    /// <summary>It is ready for the deploy's next step, so another node may restart.</summary>
    Standby,

    /// <summary>It is loading the group's state, or the group is switching. Do not stop another node yet.</summary>
    Switching,

    /// <summary>It needs an operator; <see cref="GroupStatus.Problem"/> says why.</summary>
    Refused,
}
