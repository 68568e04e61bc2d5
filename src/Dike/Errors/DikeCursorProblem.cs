namespace Dike;

/// <summary>Why an event feed cannot continue from a cursor.</summary>
public enum DikeCursorProblem
{
    /// <summary>It is damaged, or belongs to another key or ring.</summary>
    Invalid = 0,

    /// <summary>Events after it are no longer retained.</summary>
    Expired = 1,

    /// <summary>The ring has been restored, recovered or created anew since, so its history is another one.</summary>
    Replaced = 2,
}
