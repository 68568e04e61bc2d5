namespace Dike.Node.Replicated;

/// <summary>A new dead letter, or a delivery that keeps failing, for the node's log.</summary>
/// <param name="Subject">The method or the target ring. Lines about one subject are rate-limited together.</param>
/// <param name="Key">The key of a dead letter, otherwise null.</param>
/// <param name="Reason">What went wrong.</param>
internal sealed record FailedWork(string Subject, string? Key, string Reason);
