using Dike.AspNetCore.Binding;
using Dike.AspNetCore.Errors;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Dike.AspNetCore.Api;

/// <summary>Reads a query string: plain values as they are, a list of them repeated, and anything else as JSON.</summary>
internal static class UrlArguments
{
    public static string? One(HttpRequest request, string name) => request.Query[name] is { Count: <= 1 } values
        ? (string?)values
        : throw new InvalidRequestException(name, $"The parameter {name} is repeated.");

    public static bool IsSet(HttpRequest request, string name) => bool.TryParse(One(request, name) ?? "false", out bool isSet)
        ? isSet
        : throw new InvalidRequestException(name, $"The parameter {name} must be true or false.");

    /// <summary>Encodes the arguments of a query, if there is one, and refuses every name that is neither its own nor among the others.</summary>
    public static byte[] Read(HttpRequest request, ApiMethod? query, string[] others)
    {
        ApiParameter[] parameters = query?.Parameters ?? [];
        if (query is null or { AllParameters: [] } && !request.QueryString.HasValue)
        {
            return [];
        }

        Dictionary<ApiParameter, StringValues> given = [];
        foreach ((string name, StringValues values) in request.Query.ExceptBy(others, one => one.Key, StringComparer.OrdinalIgnoreCase))
        {
            if (Find(parameters, name) is { } parameter)
            {
                given[parameter] = StringValues.Concat(given.GetValueOrDefault(parameter), values);
            }
            else if (name is not ("access_token" or "api-version"))
            {
                string known = string.Join(", ", parameters.Select(one => one.UrlName).Concat(others).DefaultIfEmpty("none"));
                throw new InvalidRequestException(name, $"The parameter {name} is unknown. This URL takes {known}.");
            }
        }

        return query?.Binder.FromUrl(request.HttpContext, given) ?? [];
    }

    private static ApiParameter? Find(ApiParameter[] parameters, string name) =>
        Array.Find(parameters, one => one.UrlName.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? Array.Find(parameters, one => one.Part.OldNames.Contains(name, StringComparer.OrdinalIgnoreCase));
}
