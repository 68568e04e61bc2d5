using System.Security.Claims;
using System.Text;
using Dike.AspNetCore.Errors;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Dike.AspNetCore.Api;

/// <summary>A string such as <c>{claim:tenant}:{key}</c>, which each request fills from its route and its user.</summary>
internal sealed class RequestTemplate
{
    private const string UserId = "user:id";
    private const string UserIssuer = "user:issuer";
    private const string UserName = "user:name";
    private const string ClaimPrefix = "claim:";
    private const string IssuerClaim = $"{ClaimPrefix}iss";

    private readonly DikeHttpOptions _options;

    /// <summary>Literals and placeholders in turn. The first and the last are literals, which may be empty.</summary>
    private readonly string[] _parts;

    public RequestTemplate(ApiMachine machine, string text)
    {
        _options = machine.Options;
        _parts = text.Split('{', '}');
        Sources = [.. _parts.Where((_, index) => index % 2 == 1)];
        string rebuilt = string.Concat(_parts.Select((part, index) => index % 2 == 1 ? $"{{{part}}}" : part));
        machine.Require(
            text.Length > 0 && rebuilt == text && Sources.All(IsKnown),
            $"the template '{text}' is malformed. "
            + "Its placeholders can be route parameters, {user:id}, {user:issuer}, {user:name} and {claim:TYPE}");
        machine.Require(
            !text.Contains("}{", StringComparison.Ordinal),
            $"in the template '{text}', two requests could give the same string. Put a separator such as ':' between the placeholders");
    }

    /// <summary>The placeholders, without their braces.</summary>
    public string[] Sources { get; }

    public IEnumerable<string> RouteParameters => Sources.Where(source => !source.Contains(':', StringComparison.Ordinal));

    public bool HasKey => Uses(RouteKey.Name);

    /// <summary>Whether the caller chooses its value by route parameters, none of which is the route value <c>key</c>.</summary>
    public bool HasOnlyOtherParameters => !HasKey && RouteParameters.Any();

    /// <summary>Whether it takes a value from the signed-in user, which the caller cannot choose.</summary>
    public bool DependsOnUser => Sources.Except(RouteParameters).Any(source => source is not (UserIssuer or IssuerClaim));

    /// <summary>The status for a value that does not fit. No other request would help a caller if it comes from the user alone.</summary>
    public int StatusOfMisfit => Sources.Length > 0 && !RouteParameters.Any() ? StatusCodes.Status403Forbidden : StatusCodes.Status400BadRequest;

    /// <summary>Whether it takes a value that identifies a user only among those of one issuer.</summary>
    public bool NamesUser => Sources.Any(source => source is UserId or UserName or $"{ClaimPrefix}sub" or $"{ClaimPrefix}{ClaimTypes.NameIdentifier}"
        || source == ClaimPrefix + _options.UserIdClaim);

    public bool NamesIssuer => Uses(UserIssuer) || Uses(IssuerClaim);

    /// <summary>Whether all its strings for one caller begin alike, and end with the URL's key.</summary>
    public bool EndsWithKey => _parts is [.., var last, ""] && IsKey(last) && Sources.Count(IsKey) == 1;

    public static bool IsKey(string source) => source.Equals(RouteKey.Name, StringComparison.OrdinalIgnoreCase);

    public bool Uses(string source) => Sources.Contains(source, StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether both have the same first placeholder, and that is not the key.</summary>
    public bool BeginsLike(RequestTemplate other) => Sources is [string first, ..] && !IsKey(first)
        && first.Equals(other.Sources.FirstOrDefault(), StringComparison.OrdinalIgnoreCase);

    /// <exception cref="InvalidRequestException">The request lacks a value, or has one that would pass for another.</exception>
    public string Fill(HttpContext http) => Fill(http, _parts.Length);

    /// <summary>The values that it takes from the user.</summary>
    public IEnumerable<string> UserValues(HttpContext http) => Sources.Except(RouteParameters).Select(source => ValueOf(http, source));

    /// <summary>What precedes the key, if it <see cref="EndsWithKey"/>.</summary>
    public string FillPrefix(HttpContext http) => Fill(http, _parts.Length - 2);

    private static bool IsKnown(string source) => source is UserId or UserIssuer or UserName
        || (source.StartsWith(ClaimPrefix, StringComparison.Ordinal) && source != ClaimPrefix)
        || (source.Length > 0 && !source.Contains(':', StringComparison.Ordinal));

    private string Fill(HttpContext http, int parts)
    {
        var text = new StringBuilder(_parts[0]);
        for (int index = 1; index < parts; index += 2)
        {
            string source = _parts[index];
            string value = ValueOf(http, source);
            string next = _parts[index + 1];

            // Otherwise the tenant "a:b" would reach the key "b:c" of the tenant "a".
            if (next is [char separator, ..] && value.Contains(separator, StringComparison.Ordinal))
            {
                string problem = $"The value of {source} must not contain '{separator}'.";
                throw source.Contains(':', StringComparison.Ordinal)
                    ? new InvalidRequestException(SignedInUser.Place, problem, StatusCodes.Status403Forbidden)
                    : new InvalidRequestException(source, problem);
            }

            text.Append(value).Append(next);
        }

        return text.ToString();
    }

    private string ValueOf(HttpContext http, string source) => source switch
    {
        UserId => SignedInUser.Single(http, SignedInUser.IdOf(http, _options) is { } id ? [id] : [], source),
        UserIssuer => SignedInUser.IdOf(http, _options)?.Issuer ?? ValueOf(http, UserId),
        UserName => SignedInUser.Single(http, SignedInUser.ClaimsOf(http, null), source),
        _ when source.StartsWith(ClaimPrefix, StringComparison.Ordinal) =>
            SignedInUser.Single(http, SignedInUser.ClaimsOf(http, source[ClaimPrefix.Length..]), source),
        _ => http.GetRouteValue(source)?.ToString() is { Length: > 0 } value
            ? value
            : throw new InvalidRequestException(source, $"The URL has no value for {source}."),
    };
}
