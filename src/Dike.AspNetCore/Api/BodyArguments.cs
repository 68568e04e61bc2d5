using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using Dike.AspNetCore.Errors;
using Dike.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Dike.AspNetCore.Api;

/// <summary>Reads a command's arguments from a JSON object.</summary>
internal static class BodyArguments
{
    public const string Place = "body";

    public static JsonReaderOptions ReaderOptionsOf(JsonSerializerOptions options) =>
        new() { MaxDepth = options.MaxDepth, AllowTrailingCommas = options.AllowTrailingCommas, CommentHandling = options.ReadCommentHandling };

    /// <param name="http">The request.</param>
    /// <param name="machine">Has the limits of the body.</param>
    /// <param name="method">The command.</param>
    /// <param name="maxBytes">The limit of the encoded arguments.</param>
    public static async ValueTask<byte[]> ReadAsync(HttpContext http, ApiMachine machine, ApiMethod method, int maxBytes)
    {
        HttpRequest request = http.Request;
        byte[] body = await ReadAsync(request, machine.MaxBodyBytes).ConfigureAwait(false);
        if (IsCompressed(request, body))
        {
            throw new InvalidRequestException(HeaderNames.ContentEncoding, "Send the body without compression.", Status415UnsupportedMediaType);
        }

        // Compressed data that is cut off after its header reads as nothing, which would run the command with its defaults.
        if (body.Length == 0 && request.ContentLength > 0)
        {
            throw new InvalidRequestException(Place, "The body cannot be decompressed.");
        }

        // A page of another site can make a browser post its cookies, but needs the app's consent for this content type.
        bool isForeign = request.Headers.Origin.Count > 0 && request.Headers["Sec-Fetch-Site"] != "same-origin";
        if ((body.Length > 0 || isForeign) && request.ContentType != "application/json" && !request.HasJsonContentType())
        {
            throw new InvalidRequestException(HeaderNames.ContentType, "Send the arguments as application/json.", Status415UnsupportedMediaType);
        }

        return method.Bind(http, body.Length == 0 ? "{}"u8 : JsonOf(body, request.ContentType, machine, maxBytes), maxBytes);
    }

    private static ReadOnlySpan<byte> JsonOf(byte[] body, string? contentType, ApiMachine machine, int maxBytes)
    {
        try
        {
            ReadOnlySpan<byte> json = ToUtf8(body, contentType);
            json = json.StartsWith(Encoding.UTF8.Preamble) ? json[Encoding.UTF8.Preamble.Length..] : json;
            LimitTokens(json, ReaderOptionsOf(machine.Input.Options), machine.MaxBodyTokens, maxBytes);
            return json;
        }
        catch (Exception error) when (error is FormatException or JsonException)
        {
            throw new InvalidArgumentException(Place, error);
        }
    }

    /// <summary>The middleware that decompresses a body removes the header. Some clients put a charset there, and send plain JSON.</summary>
    private static bool IsCompressed(HttpRequest request, ReadOnlySpan<byte> body) =>
        request.Headers.ContentEncoding.ToString() is { Length: > 0 } coding && !coding.Equals("identity", StringComparison.OrdinalIgnoreCase)
        && body.TrimStart("\uFEFF \t\r\n"u8) is [not (byte)'{', ..];

    /// <summary>A token can become an object however short it is, and a long one takes several times its length. So count them first.</summary>
    private static void LimitTokens(ReadOnlySpan<byte> json, JsonReaderOptions options, int maxTokens, int maxBytes)
    {
        var reader = new Utf8JsonReader(json, options);
        int tokens = 0;
        while (json.Length > maxTokens && reader.Read())
        {
            if (++tokens > maxTokens)
            {
                throw new InvalidRequestException(Place, $"The body has over {maxTokens} values, names and brackets.", Status413PayloadTooLarge);
            }

            // An escape has up to 6 characters for one byte, and Base64 has 4 for 3.
            if (reader.ValueSpan.Length > maxBytes && (reader.ValueSpan.Length - (5L * reader.ValueSpan.Count((byte)'\\'))) / 4 * 3 > maxBytes)
            {
                throw new ArgumentsTooLargeException(maxBytes);
            }
        }
    }

    private static byte[] ToUtf8(byte[] body, string? contentType)
    {
        if (contentType == "application/json" || !MediaTypeHeaderValue.TryParse(contentType, out MediaTypeHeaderValue? type))
        {
            return body;
        }

        string charset = HeaderUtilities.RemoveQuotes(type.Charset).ToString().ToUpperInvariant();
        if (charset is "" or "UTF-8" or "UTF8")
        {
            return body;
        }

        try
        {
            var encoding = Encoding.GetEncoding(charset, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
            return Encoding.Convert(encoding, Encoding.UTF8, body);
        }
        catch (DecoderFallbackException)
        {
            throw new FormatException($"it is not valid {charset}.");
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            // ASCII means the same in the code pages that .NET lacks.
            return Ascii.IsValid(body)
                ? body
                : throw new InvalidRequestException(HeaderNames.ContentType, "The charset is unknown. Send UTF-8.", Status415UnsupportedMediaType);
        }
    }

    private static async ValueTask<byte[]> ReadAsync(HttpRequest request, int maxBytes)
    {
        byte[]? body = null;
        try
        {
            if ((request.ContentLength ?? 0) <= maxBytes)
            {
                body = await ReadAsync(request.BodyReader, maxBytes, request.HttpContext.RequestAborted).ConfigureAwait(false);
            }
        }
        catch (BadHttpRequestException error)
        {
            throw new InvalidRequestException(Place, error.Message, error.StatusCode);
        }
        catch (Exception error) when (error is InvalidDataException || (error is InvalidOperationException && IsOfDecompression(error)))
        {
            throw new InvalidRequestException(Place, "The body cannot be decompressed.");
        }

        return body ?? throw new InvalidRequestException(Place, $"The body has over {maxBytes} bytes.", Status413PayloadTooLarge);
    }

    /// <summary>Brotli has no exception of its own for damaged data.</summary>
    private static bool IsOfDecompression(Exception error) => error.Source?.StartsWith("System.IO.Compression", StringComparison.Ordinal) == true;

    /// <summary>Consumes each piece at once, so that the server's pool of buffers does not grow to the size of the body.</summary>
    private static async ValueTask<byte[]?> ReadAsync(PipeReader reader, int maxBytes, CancellationToken token)
    {
        List<byte[]> pieces = [];
        long length = 0;
        ReadResult read;
        do
        {
            read = await reader.ReadAsync(token).ConfigureAwait(false);
            length += read.Buffer.Length;
            if (length <= maxBytes)
            {
                pieces.Add(read.Buffer.ToArray());
            }

            reader.AdvanceTo(read.Buffer.End);
        }
        while (!read.IsCompleted && length <= maxBytes);

        return length > maxBytes ? null : Join(pieces, (int)length);
    }

    private static byte[] Join(List<byte[]> pieces, int length)
    {
        if (pieces[0].Length == length)
        {
            return pieces[0];
        }

        byte[] body = new byte[length];
        int at = 0;
        foreach (byte[] piece in pieces)
        {
            piece.CopyTo(body, at);
            at += piece.Length;
        }

        return body;
    }
}
