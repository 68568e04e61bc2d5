using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.Errors;
using Dike.AspNetCore.Json;
using Dike.Json;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Binding;

/// <summary>Says what a caller learns when its arguments cannot be made. Nothing has been sent by then.</summary>
internal static partial class BindingErrors
{
    /// <summary>System.Text.Json repeats the caller's names, however long they are.</summary>
    private const int MaxLength = 400;

    public static InvalidRequestException OfBody(JsonException error)
    {
        string place = PlacedJsonException.PlaceOf(error).TrimStart('.');
        return Describe(place.Length == 0 || IsOfSyntax(CauseOf(error)) ? BodyArguments.Place : place, CauseOf(error));
    }

    public static InvalidRequestException OfUrl(string parameter, JsonException error, bool isPlain) =>
        Describe(isPlain || IsOfSyntax(CauseOf(error)) ? parameter : parameter + PlacedJsonException.PlaceOf(error), CauseOf(error));

    /// <summary>As in a minimal API, only some exceptions of a constructor, a setter or a rule blame the caller.</summary>
    public static Exception OfAppCode(string place, Exception thrown)
    {
        Exception error = thrown is TargetInvocationException { InnerException: { } inner } ? inner : thrown;
        return error is BadHttpRequestException refusal
            ? new InvalidRequestException(place, refusal.Message, refusal.StatusCode)
            : new AppCodeException(place, Outcome.NotApplied, error);
    }

    private static JsonException CauseOf(JsonException error) => (error as PlacedJsonException)?.Cause ?? error;

    /// <summary>The reader throws an internal subclass, which the serializer wraps.</summary>
    private static bool IsOfSyntax(JsonException error) =>
        (error.InnerException ?? error) is JsonException cause && cause.GetType() != typeof(JsonException) && JsonPlace.IsOfPlatform(cause.GetType());

    private static InvalidRequestException Describe(string path, JsonException cause)
    {
        if (IsOfSyntax(cause))
        {
            // The lines of the serializer's errors count from the start of one argument.
            JsonException shown = cause.Path is null ? cause : new JsonException(cause.InnerException!.Message);
            return new(path, Cut(new InvalidArgumentException(path, shown).Message));
        }

        Match missing = MissingMember().Match(cause.Message);
        string place = Cut(missing.Success ? $"{path}.{missing.Groups[1].Value}" : path);
        string fault = missing.Success ? "It is missing." : Cut(cause.Message.Split(" Path: ")[0]);
        return new(place, $"Argument {place}: {fault}");
    }

    private static string Cut(string text)
    {
        int length = text.Length > MaxLength && char.IsHighSurrogate(text[MaxLength - 1]) ? MaxLength - 1 : MaxLength;
        return text.Length <= MaxLength ? text : text[..length] + "...";
    }

    [GeneratedRegex("^JSON deserialization for type '[^']*' was missing required properties including: '([^']+)'")]
    private static partial Regex MissingMember();
}
