namespace Dike.Node.Replicated;

/// <summary>
/// What becomes of a command that stores, returns or schedules a subclass, in a group that has not logged a feature level yet.
/// It failed in release 0.1 and succeeded in 0.2, and their logs do not name the release. After the level entry it always succeeds.
/// </summary>
internal enum SubclassRule
{
    /// <summary>The node has no history. A peer's rule can replace this until the first command runs, which makes it <see cref="Succeed"/>.</summary>
    Open,
    Succeed,
    Fail,

    /// <summary>The record is lost, so such a command halts its replica.</summary>
    Unknown,
}
