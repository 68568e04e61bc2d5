namespace Dike;

/// <summary>The error by which a node says that a request has changed nothing. Logs and states hold it, so it must not change.</summary>
internal static class AskErrors
{
    private const string NotAppliedText = " was not applied. ";

    public static string NotApplied(string machine, string command, string reason) => $"{machine}.{command}{NotAppliedText}{reason}";

    /// <summary>Only the words after the command's name count, because another error may quote them.</summary>
    public static bool MayHaveHappened(AskOutcome outcome, string? error)
    {
        if (outcome != AskOutcome.Failed || error is null)
        {
            return outcome != AskOutcome.Rejected;
        }

        int nameLength = error.IndexOf(' ', StringComparison.Ordinal);
        return nameLength < 0 || !error.AsSpan(nameLength).StartsWith(NotAppliedText, StringComparison.Ordinal);
    }
}
