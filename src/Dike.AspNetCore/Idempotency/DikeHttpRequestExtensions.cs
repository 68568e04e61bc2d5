using System.Security.Claims;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.Errors;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Dike;

/// <summary>Reads the options of a Dike call from an HTTP request.</summary>
public static class DikeHttpRequestExtensions
{
    // Leaves room in Dike's 512 bytes for a prefix, such as the user's id.
    private const int MaxLength = 255;

    /// <summary>Reads the header <c>Idempotency-Key</c>, for <see cref="DikeCallOptions.IdempotencyKey"/>.</summary>
    /// <param name="request">The request.</param>
    /// <returns>The key, without the quotes that may surround it.</returns>
    /// <exception cref="BadHttpRequestException">
    /// The header is missing, repeated or malformed. <c>AddDikeProblemDetails</c> answers with 400 and the reason.
    /// </exception>
    public static string GetDikeIdempotencyKey(this HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        string key = request.Headers["Idempotency-Key"] switch
        {
            [] => throw new IdempotencyHeaderException("is missing. Send a unique key, such as a UUID, and the same key with each retry"),
            [['"', .. string quoted, '"']] => quoted,

            // A proxy may join repeated headers with commas.
            [string bare] when !bare.Contains(',', StringComparison.Ordinal) => bare,
            _ => throw new IdempotencyHeaderException("has several values. Send one key, in quotes if it contains a comma"),
        };
        if (key.Length is 0 or > MaxLength || key.Any(letter => letter is < ' ' or > '~' or '"' or '\\'))
        {
            throw new IdempotencyHeaderException(
                $"is malformed. Send 1 to {MaxLength} printable ASCII characters, with no quote or backslash among them");
        }

        return key;
    }

    /// <summary>Reads the header <c>Idempotency-Key</c>, and prefixes it with a hash of the user's id, so that no two users share a key.</summary>
    /// <param name="request">The request. Callers that are not signed in count as one user.</param>
    /// <returns>A value for <see cref="DikeCallOptions.IdempotencyKey"/>.</returns>
    /// <exception cref="BadHttpRequestException">The header is missing, repeated or malformed.</exception>
    /// <exception cref="DikeConfigurationException">A signed-in user has no <see cref="DikeHttpOptions.UserIdClaim"/>.</exception>
    public static string GetDikeUserIdempotencyKey(this HttpRequest request)
    {
        string key = request.GetDikeIdempotencyKey();
        HttpContext http = request.HttpContext;
        Claim? user = SignedInUser.RequireId(http, http.RequestServices?.GetService<IOptions<DikeHttpOptions>>()?.Value ?? new());

        // No header has a backslash, so no caller can send this as a plain key.
        return FormattableString.Invariant($"{SignedInUser.OwnerOf(http, user):x32}\\{key}");
    }
}
