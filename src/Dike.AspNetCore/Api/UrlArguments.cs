using System.Text.Json;
using Dike.AspNetCore.Errors;
using Dike.Json;
using Dike.Migration;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Dike.AspNetCore.Api;

/// <summary>Reads a query string: plain values as they are, a list of them repeated, and anything else as JSON.</summary>
internal static class UrlArguments
{
    /// <summary>The scalar, enum or bytes that stand for a value in a URL; null if none do.</summary>
    public static Layout? PlainOf(Layout type) => type.Form == LayoutForm.Nullable ? PlainOf(type.Item)
        : type.IsWrapper ? type.Members[0].Layout
        : type.IsSimple || type.IsBytes ? type : null;

    public static bool IsRepeated(Layout type) => type is { Form: LayoutForm.Collection, IsBytes: false, Parts: [var item] } && PlainOf(item) != null;

    public static string? One(HttpRequest request, string name) => request.Query[name] is { Count: <= 1 } values
        ? (string?)values
        : throw new InvalidRequestException(name, $"The parameter {name} is repeated.");

    public static bool IsSet(HttpRequest request, string name) => bool.TryParse(One(request, name) ?? "false", out bool isSet)
        ? isSet
        : throw new InvalidRequestException(name, $"The parameter {name} must be true or false.");

    /// <summary>Encodes the arguments of a query, if there is one, and refuses every name that is neither its own nor among the others.</summary>
    public static byte[] Read(HttpRequest request, ApiMethod? query, string[] others)
    {
        WebMember[] parameters = query?.Parameters ?? [];
        if (query is null or { Arguments.Members: [] } && !request.QueryString.HasValue)
        {
            return [];
        }

        List<(string Name, JsonElement)> given = [];
        foreach ((string name, StringValues values) in request.Query.ExceptBy(others, one => one.Key, StringComparer.OrdinalIgnoreCase))
        {
            if (WebArgumentWriter.IndexOf(parameters, name) is >= 0 and int index)
            {
                Layout type = parameters[index].Layout;
                given.Add((parameters[index].Name, IsRepeated(type) ? ListOf(values) : ValueOf(type, One(request, name) ?? "", name)));
            }
            else if (name is not ("access_token" or "api-version"))
            {
                string known = string.Join(", ", parameters.Select(one => one.Name).Concat(others).DefaultIfEmpty("none"));
                throw new InvalidRequestException(name, $"The parameter {name} is unknown. This URL takes {known}.");
            }
        }

        // A URL can spell neither null nor an empty list.
        foreach (WebMember parameter in parameters.Where(one => one.Default is null && (one.TakesNull || IsRepeated(one.Layout))))
        {
            if (!given.Exists(one => one.Name == parameter.Name))
            {
                given.Add((parameter.Name, JsonElement.Parse(parameter.TakesNull ? "null" : "[]")));
            }
        }

        return query?.Write(request.HttpContext, given) ?? [];
    }

    private static JsonElement ListOf(StringValues values) =>
        JsonElement.Parse($"[{string.Join(',', values.Select(one => $"\"{JsonEncodedText.Encode(one ?? "")}\""))}]");

    private static JsonElement ValueOf(Layout type, string text, string name)
    {
        try
        {
            return PlainOf(type) is null ? JsonElement.Parse(text, BodyArguments.Strict) : ArgumentWriter.Quoted(text);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new InvalidArgumentException(name, error);
        }
    }
}
