using System.Collections;
using System.Globalization;

namespace Dike;

/// <summary>The text and the properties of a log line or scope. It refers to no object of a machine, so any thread can read it later.</summary>
internal sealed class LogState(string text, KeyValuePair<string, object?>[] properties) : IReadOnlyList<KeyValuePair<string, object?>>
{
    public int Count => properties.Length;

    public KeyValuePair<string, object?> this[int index] => properties[index];

    /// <summary>Formats a state at once. What the user's <c>ToString</c> or enumerator throws becomes the text.</summary>
    public static LogState Of<TState>(TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        try
        {
            string formatted = formatter(state, exception) ?? "";
            IEnumerable<KeyValuePair<string, object?>> given = state as IEnumerable<KeyValuePair<string, object?>> ?? [];
            return new(formatted, [.. given.Select(property => KeyValuePair.Create(property.Key, CopyOf(property.Value)))]);
        }
        catch (Exception error) when (!ProcessFailure.Is(error))
        {
            return new($"This line could not be formatted. {error.GetType()}: {error.Message}", []);
        }
    }

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => properties.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public override string ToString() => text;

    private static object? CopyOf(object? value) => value switch
    {
        null or string or decimal or Enum or Guid or DateTime or DateTimeOffset or DateOnly or TimeOnly or TimeSpan => value,
        _ when value.GetType().IsPrimitive => value,
        IEnumerable items => string.Join(", ", items.Cast<object?>().Select(TextOf)),
        _ => TextOf(value),
    };

    private static string? TextOf(object? value) => value is null ? "(null)" : Convert.ToString(value, CultureInfo.InvariantCulture);
}
