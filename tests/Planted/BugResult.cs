namespace Dike.Planted;

/// <summary>What became of one bug.</summary>
/// <param name="IsCaught">Whether its check fails with it, and passes without it.</param>
/// <param name="Reason">The check's failure, or why there is no catch.</param>
internal readonly record struct BugResult(bool IsCaught, string Reason);
