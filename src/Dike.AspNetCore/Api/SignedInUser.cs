using System.Buffers.Binary;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using Dike.AspNetCore.Access;
using Dike.AspNetCore.Errors;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Api;

/// <summary>Reads who has sent a request. Claims of identities that are not authenticated do not count.</summary>
internal static class SignedInUser
{
    public const string Place = "user";

    public static bool Exists(HttpContext http) => http.User.Identities.Any(identity => identity.IsAuthenticated);

    public static Claim? IdOf(HttpContext http, DikeHttpOptions options)
    {
        if (options.UserIdClaim is { } type)
        {
            return ClaimsOf(http, type).FirstOrDefault();
        }

        return ClaimsOf(http, ClaimTypes.NameIdentifier).Concat(ClaimsOf(http, "sub")).Concat(ClaimsOf(http, null)).FirstOrDefault();
    }

    /// <summary>The id that owns the request's idempotency key, or null for a caller who is not signed in.</summary>
    /// <exception cref="DikeConfigurationException">A signed-in user has no id.</exception>
    public static Claim? RequireId(HttpContext http, DikeHttpOptions options)
    {
        Claim? id = IdOf(http, options);
        if (id is null && Exists(http))
        {
            throw new DikeConfigurationException(
                $"A signed-in user has no {options.UserIdClaim ?? "name identifier, sub or name"}, so Dike cannot keep that user's idempotency keys "
                + "apart from those of others. Set DikeHttpOptions.UserIdClaim to the claim that identifies your users. Nothing was sent.",
                CommandId.None);
        }

        return id;
    }

    /// <summary>The claims of a type, or with null, the user's name.</summary>
    public static IEnumerable<Claim> ClaimsOf(HttpContext http, string? type) => http.User.Identities.Where(identity => identity.IsAuthenticated)
        .SelectMany(identity => identity.FindAll(type ?? identity.NameClaimType)).Where(claim => claim.Value.Length > 0);

    /// <summary>The one value among claims.</summary>
    /// <exception cref="InvalidRequestException">They have none, or several.</exception>
    public static string Single(HttpContext http, IEnumerable<Claim> claims, string what)
    {
        if (claims.Select(claim => claim.Value).Distinct().ToArray() is [string only])
        {
            return only;
        }

        int status = Exists(http) ? StatusCodes.Status403Forbidden : StatusCodes.Status401Unauthorized;
        throw new InvalidRequestException(Place, $"This route needs a signed-in user with exactly one value for {what}.", status);
    }

    /// <summary>
    /// Whose idempotency keys a request uses. Callers without an id are one owner, so that they cannot take a user's key. Null in an app without
    /// authentication, whose keys are those of C# callers.
    /// </summary>
    public static UInt128? OwnerOf(HttpContext http, Claim? id)
    {
        if (id is null && !Exists(http) && http.Features.Get<IAuthenticationFeature>() is null)
        {
            return null;
        }

        // An id is unique only for its issuer. No UTF-8 holds the separator.
        byte[] name = id is null ? [] : [.. Encoding.UTF8.GetBytes(id.Issuer), 0xFF, .. Encoding.UTF8.GetBytes(id.Value)];
        if (id?.Issuer == ClaimsIdentity.DefaultIssuer && IdentityProviders.AreSeveral(http.RequestServices))
        {
            // A claim that names no issuer has the same one under every scheme.
            name = [.. name, 0xFF, .. Encoding.UTF8.GetBytes(id.Subject?.AuthenticationType ?? "")];
        }

        return BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(name));
    }
}
