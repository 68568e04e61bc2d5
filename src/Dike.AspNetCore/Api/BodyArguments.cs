using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using Dike.AspNetCore.Errors;
using Dike.Json;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Api;

/// <summary>Reads a command's arguments from a JSON object.</summary>
internal static class BodyArguments
{
    public static readonly JsonDocumentOptions Strict = new() { MaxDepth = 64, AllowDuplicateProperties = false };

    private const string Place = "body";

    public static async ValueTask<byte[]> ReadAsync(HttpRequest request, ApiMethod method, int maxBytes)
    {
        byte[] body = await ReadAsync(request, maxBytes).ConfigureAwait(false);

        // A page of another site can make a browser post its cookies, but needs the app's consent for this content type.
        bool isForeign = request.Headers.Origin.Count > 0 && request.Headers["Sec-Fetch-Site"] != "same-origin";
        if ((body.Length > 0 || isForeign) && request.ContentType != "application/json" && !request.HasJsonContentType())
        {
            throw new InvalidRequestException("Content-Type", "Send the arguments as application/json.", StatusCodes.Status415UnsupportedMediaType);
        }

        return body.Length == 0 ? method.Write([]) : ArgumentWriter.At(Place, () =>
        {
            int mark = body.AsSpan().StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0;
            using var document = JsonDocument.Parse(body.AsMemory(mark), Strict);
            return document.RootElement.ValueKind == JsonValueKind.Object
                ? method.Write(document.RootElement.EnumerateObject().Select(one => (one.Name, one.Value)))
                : throw new FormatException("expected an object with a member for each parameter.");
        });
    }

    private static async ValueTask<byte[]> ReadAsync(HttpRequest request, int maxBytes)
    {
        byte[]? body = null;
        try
        {
            if ((request.ContentLength ?? 0) <= maxBytes)
            {
                body = await ReadAsync(request.BodyReader, maxBytes).ConfigureAwait(false);
            }
        }
        catch (BadHttpRequestException error)
        {
            throw new InvalidRequestException(Place, error.Message, error.StatusCode);
        }

        return body ?? throw new InvalidRequestException(Place, $"The body has over {maxBytes} bytes.", StatusCodes.Status413PayloadTooLarge);
    }

    private static async ValueTask<byte[]?> ReadAsync(PipeReader reader, int maxBytes)
    {
        ReadResult read = await reader.ReadAsync().ConfigureAwait(false);
        while (!read.IsCompleted && read.Buffer.Length <= maxBytes)
        {
            reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            read = await reader.ReadAsync().ConfigureAwait(false);
        }

        byte[]? body = read.Buffer.Length <= maxBytes ? read.Buffer.ToArray() : null;
        reader.AdvanceTo(read.Buffer.End);
        return body;
    }
}
