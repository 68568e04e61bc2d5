using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text.Json;
using MemoryPack;

namespace Dike;

/// <summary>Stores a <see cref="JsonElement"/> as its raw text. For generated code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JsonText
{
    // The raw text keeps whatever the caller's parser allowed.
    private static readonly JsonReaderOptions ReaderOptions = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
    private static readonly JsonDocumentOptions ParserOptions = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    /// <summary>The text, or null for the default element.</summary>
    /// <exception cref="MemoryPackSerializationException">It is nested too deep to be read again, or its document is disposed.</exception>
    public static string? Of(JsonElement value)
    {
        try
        {
            if (value.ValueKind == JsonValueKind.Undefined)
            {
                return null;
            }

            var reader = new Utf8JsonReader(JsonMarshal.GetRawUtf8Value(value), ReaderOptions);
            reader.Read();
            reader.Skip();
            ChangeLog.Current?.SawDisposable |= IsDisposable(value);
            return value.GetRawText();
        }
        catch (ObjectDisposedException error)
        {
            throw new MemoryPackSerializationException("The document of a JsonElement is disposed. Store element.Clone().", error);
        }
        catch (JsonException error)
        {
            throw new MemoryPackSerializationException("A JsonElement is nested deeper than 64 levels. Store its text as a string.", error);
        }
    }

    /// <summary>The element, which needs no document to be kept.</summary>
    /// <exception cref="MemoryPackSerializationException">The text is not JSON.</exception>
    public static JsonElement Parse(string? text)
    {
        try
        {
            return text is null ? default : JsonElement.Parse(text, ParserOptions);
        }
        catch (Exception error) when (error is JsonException or ArgumentException)
        {
            throw new MemoryPackSerializationException("The bytes of a JsonElement are not JSON: " + error.Message, error);
        }
    }

    /// <summary><c>Clone</c> copies only an element whose document can be disposed.</summary>
    private static bool IsDisposable(JsonElement value) => JsonMarshal.GetRawUtf8Value(value) != JsonMarshal.GetRawUtf8Value(value.Clone());
}
