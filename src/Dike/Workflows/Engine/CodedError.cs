namespace Dike.Workflows;

/// <summary>
/// The error of an instance that <c>flow.Fail</c> has ended. It begins with the code, because another member of <see cref="WorkflowStatus"/>
/// would change the contract of every workflow. No other error of an instance begins like that. Histories store it.
/// </summary>
internal static class CodedError
{
    private const string BeforeCode = "Code '", AfterCode = "': ";

    public static string Of(DikeWorkflowFailException failure) => BeforeCode + FailureCodes.Escape(failure.Code) + AfterCode + failure.Message;

    /// <returns>No code and the whole error, if it has none.</returns>
    public static (string? Code, string? Message) Split(string? error)
    {
        if (error is null || !error.StartsWith(BeforeCode, StringComparison.Ordinal))
        {
            return (null, error);
        }

        int end = error.IndexOf(AfterCode, BeforeCode.Length, StringComparison.Ordinal);
        return end < 0 ? (null, error) : (FailureCodes.Unescape(error[BeforeCode.Length..end]), error[(end + AfterCode.Length)..]);
    }

    /// <summary>What a failed child tells its parent.</summary>
    public static AskResult ToOutcome(string? error)
    {
        (string? code, string? message) = Split(error);
        return new AskResult(default, AskOutcome.Failed, code, message);
    }
}
