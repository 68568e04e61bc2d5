namespace Dike.Workflows;

/// <summary>The rejection codes by which a child tells its parent that it has no result. Histories store them.</summary>
internal static class WorkflowCodes
{
    public const string AlreadyStarted = "already-started";

    public const string Cancelled = "cancelled";

    public const string Forgotten = "forgotten";

    /// <summary>Any other code is one with which a child has failed.</summary>
    public static bool IsReserved(string? code) => code is AlreadyStarted or Cancelled or Forgotten;
}
