namespace Dike.Migration;

/// <summary>A value of another build cannot be converted without a guess or a loss. The message says what to change.</summary>
internal sealed class MigrationException(string message) : Exception(message)
{
    /// <summary>A broken invariant of a conversion refuses the deploy instead of ending the node, because the stored data is still intact.</summary>
    public static void Assert(bool holds, string what)
    {
        if (!holds)
        {
            throw new MigrationException($"A check of the conversion has failed: {what}. Report this as a bug in Dike.");
        }
    }
}
