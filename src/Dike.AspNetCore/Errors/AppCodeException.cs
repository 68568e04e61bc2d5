namespace Dike.AspNetCore.Errors;

/// <summary>A constructor, an accessor, a converter or a validation rule of the app has thrown, while a request or an answer was made.</summary>
/// <param name="place">The argument, or null for a result or an event.</param>
/// <param name="outcome">What has become of the command.</param>
/// <param name="cause">What it has thrown.</param>
internal sealed class AppCodeException(string? place, Outcome outcome, Exception cause)
    : Exception($"{(place is null ? "Writing the answer" : $"Reading the argument {place}")} threw {cause.GetType()}: {cause.Message}", cause)
{
    public string? Place => place;

    public Outcome Outcome => outcome;
}
