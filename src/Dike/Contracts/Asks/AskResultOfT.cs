using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;

namespace Dike;

/// <summary>The reply to a request.</summary>
/// <typeparam name="T">The type of the command's value.</typeparam>
/// <param name="Id">What asking returned.</param>
/// <param name="Value">What the command returned, or the default unless it succeeded.</param>
/// <param name="Outcome">How the request has ended.</param>
/// <param name="Code">The code of a rejection, otherwise null.</param>
/// <param name="Error">What went wrong. Null if the request succeeded.</param>
public readonly record struct AskResult<T>(Guid Id, T? Value, AskOutcome Outcome = AskOutcome.Succeeded, string? Code = null, string? Error = null)
{
    /// <summary>What the command returned, or the default unless it succeeded.</summary>
    public T? Value { get; } = Outcome == AskOutcome.Succeeded ? Value : default;

    /// <summary>How the request has ended.</summary>
    public AskOutcome Outcome { get; } = Outcome;

    /// <summary>What went wrong. Null if the request succeeded.</summary>
    public string? Error { get; } = Outcome == AskOutcome.Succeeded ? null : Error ?? Code ?? Outcome.ToString();

    /// <summary>Whether the command was applied and has replied.</summary>
    [MemberNotNullWhen(true, nameof(Value))]
    [MemberNotNullWhen(false, nameof(Error))]
    public bool Succeeded => Outcome == AskOutcome.Succeeded;

    /// <summary>
    /// False only if the command certainly changed nothing: it rejected, threw or no longer exists. True for a success, a timeout, a discarded
    /// request, and a value that cannot be brought back.
    /// </summary>
    public bool MayHaveHappened => AskErrors.MayHaveHappened(Outcome, Error);

    /// <summary>It prints the members of release 0.4 only, because logged commands may have stored this string.</summary>
    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append(CultureInfo.InvariantCulture, $"Id = {Id}, Code = {Code}, Value = {Value?.ToString()}, Outcome = {Outcome}, ");
        builder.Append(CultureInfo.InvariantCulture, $"Error = {Error}, Succeeded = {Succeeded}");
        return true;
    }
}
