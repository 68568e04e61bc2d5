namespace Dike.Workflows;

/// <summary>
/// The error in the status of an instance that <c>flow.Fail</c> has ended, such as <c>Code 'try-later': The bank is busy.</c>
/// Another member of <see cref="WorkflowStatus"/> would change the contract of every workflow, so a client reads the code from this sentence.
/// Every other error begins with words of Dike or with the name of an exception's class, so no message can pass for a code.
/// </summary>
internal static class CodedError
{
    private const string BeforeCode = "Code '", AfterCode = "': ";

    /// <summary>An apostrophe in the code is doubled.</summary>
    public static string? Of(string? code, string? error) =>
        code is null ? error : BeforeCode + code.Replace("'", "''", StringComparison.Ordinal) + AfterCode + error;

    public static string? CodeIn(string? error)
    {
        if (error is null || !error.StartsWith(BeforeCode, StringComparison.Ordinal))
        {
            return null;
        }

        int end = error.IndexOf('\'', BeforeCode.Length);
        while (end >= 0 && error.AsSpan(end).StartsWith("''"))
        {
            end = error.IndexOf('\'', end + 2);
        }

        return end < 0 ? null : error[BeforeCode.Length..end].Replace("''", "'", StringComparison.Ordinal);
    }
}
