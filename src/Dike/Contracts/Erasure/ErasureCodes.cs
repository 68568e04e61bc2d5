namespace Dike;

/// <summary>The rejection codes about deletions. Stored results and histories keep them.</summary>
internal static class ErasureCodes
{
    /// <summary>A message, request or signal would have created a key that was erased.</summary>
    public const string Erased = "erased";

    /// <summary>An erasure would have deleted what its key has rejected.</summary>
    public const string DeadLetters = "dead-letters";

    /// <summary>A deletion would have dropped work that its key owes.</summary>
    public const string OwedWork = "owed-work";
}
