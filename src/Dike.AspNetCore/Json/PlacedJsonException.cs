using System.Text.Json;

namespace Dike.AspNetCore.Json;

/// <summary>
/// Carries the place of a fault out of a nested call of the serializer, whose paths begin anew. The enclosing call then sets
/// <see cref="JsonException.Path"/> to the place of that call.
/// </summary>
internal sealed class PlacedJsonException : JsonException
{
    private readonly string _rest;

    public PlacedJsonException(string step, JsonException error)
        : base(error.Message)
    {
        _rest = step + PlaceOf(error);
        Cause = (error as PlacedJsonException)?.Cause ?? error;
    }

    public PlacedJsonException(string step, string message)
        : this(step, new JsonException(message))
    {
    }

    public JsonException Cause { get; }

    /// <summary>The whole path without its <c>$</c>, such as <c>.order.lines[2]</c>.</summary>
    public static string PlaceOf(JsonException error) => error.Path?.TrimStart('$') + (error as PlacedJsonException)?._rest;
}
