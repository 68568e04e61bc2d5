using System.Security.Claims;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Api;

/// <summary>
/// Keeps one id from standing for two users, on the routes that build the same keys from it. The start sees the app's schemes. But one scheme
/// can have several issuers, and its options do not always show those.
/// </summary>
/// <param name="machine">Has the options, and names the machine in messages.</param>
/// <param name="hasIssuer">Whether the routes put the issuer beside the id.</param>
internal sealed class UserIds(ApiMachine machine, bool hasIssuer)
{
    /// <summary>The name for <c>SuppressWarning</c>.</summary>
    public const string Subject = "user:issuer";

    public const string Advice = "Add the issuer, as in \"{user:issuer}|{user:id}\", which gives users new keys";

    private readonly SortedSet<string> _providers = new(StringComparer.Ordinal);
    private string? _firstSource;

    /// <summary>Adds the identity providers of a route, and returns those of all routes so far.</summary>
    public string[] Add(string[] providers)
    {
        lock (_providers)
        {
            _providers.UnionWith(providers);
            return [.. _providers];
        }
    }

    /// <exception cref="DikeConfigurationException">An earlier user came from another source, which the routes cannot tell from this one.</exception>
    public void Check(HttpContext http)
    {
        if (SignedInUser.IdOf(http, machine.Options) is not { } id || SourceOf(id) is not { } source)
        {
            return;
        }

        string first = _firstSource ?? Interlocked.CompareExchange(ref _firstSource, source, null) ?? source;
        if (first != source)
        {
            string advice = hasIssuer ? "Their id claims have no issuer. Give each its own" : Advice;
            throw new DikeConfigurationException(
                $"MapDike cannot serve {machine.Type.Name}: users come from '{first}' and from '{source}', and two of them can have one id. "
                + $"{advice}. If ids are unique across both, call SuppressWarning(\"{Subject}\"). Nothing was sent.",
                CommandId.None);
        }
    }

    /// <summary>What the templates leave out of a user's origin, or null.</summary>
    private string? SourceOf(Claim id)
    {
        if (!hasIssuer)
        {
            return id.Issuer;
        }

        return id.Issuer == ClaimsIdentity.DefaultIssuer && _providers.Count > 1 ? id.Subject?.AuthenticationType : null;
    }
}
