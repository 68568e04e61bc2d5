using System.Text.Json;
using Dike.AspNetCore.Errors;
using Dike.Client;
using Dike.Json;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Api;

/// <summary>Reads a look-up from a query string, such as <c>tenant=acme&amp;total.from=5&amp;descending=true</c>.</summary>
internal sealed class IndexFilter
{
    public const string Descending = "descending";
    public const string IsNull = ".isNull";

    public static readonly (string Suffix, bool IsUpper, bool IsIncluded)[] Bounds =
        [(".from", false, true), (".after", false, false), (".upTo", true, true), (".before", true, false)];

    private readonly string _name;
    private readonly Dictionary<string, RequestTemplate> _arguments;

    public IndexFilter(ApiMachine machine, string name)
    {
        IndexDefinition? index = Array.Find(machine.Contract.Indexes, one => one.Name == name);
        machine.Require(index is not null, $"it has no [StateIndex] named '{name}'");
        _name = name;
        _arguments = machine.Arguments;
        Members = [.. index.Members.Select(member => (NameOf(member), member))];
    }

    public string Segment => JsonNamingPolicy.KebabCaseLower.ConvertName(_name);

    public (string Name, IndexMember Member)[] Members { get; }

    public IEnumerable<string> Names => Members.SelectMany(one => NamesOf(one.Name)).Append(Descending);

    /// <summary>Whether a parameter of the route, as in <c>/tenants/{tenant}/orders</c>, gives the value of a member.</summary>
    public static bool Gives(string parameter, string member) =>
        parameter != RouteKey.Name && parameter.Equals(member.Split('.')[^1], StringComparison.OrdinalIgnoreCase);

    /// <summary>What <c>ArgumentFrom</c> fixes a member to, or null.</summary>
    public RequestTemplate? TemplateOf(string member) =>
        _arguments.GetValueOrDefault(member) ?? _arguments.GetValueOrDefault(member.Split('.')[^1].TrimStart('_'));

    /// <summary>Whether a route parameter or another placeholder decides the value of a member.</summary>
    public bool IsFixedBy(string source) => Members.Any(one => TemplateOf(one.Name)?.Uses(source) ?? Gives(source, one.Name));

    public DikeIndexChannel Read(HttpRequest request, ICallChannel channel)
    {
        HashSet<string> used = [Descending];
        List<object?> equal = [];
        foreach ((string name, IndexMember member) in Members)
        {
            if (FixedValue(request, name) is { } given)
            {
                equal.Add(Use(given, name, member, value => value));
                continue;
            }

            bool isNull = UrlArguments.IsSet(request, name + IsNull);
            if (!isNull && !request.Query.ContainsKey(name))
            {
                break;
            }

            used.Add(isNull ? name + IsNull : name);
            equal.Add(isNull ? null : Use(UrlArguments.One(request, name), name, member, value => value));
        }

        var lookup = DikeIndexChannel.Of(channel, _name, [.. equal]);
        foreach ((string name, IndexMember member) in Members.Skip(equal.Count).Take(1))
        {
            foreach ((string suffix, bool isUpper, bool isIncluded) in Bounds.Where(one => request.Query.ContainsKey(name + one.Suffix)))
            {
                used.Add(name + suffix);
                lookup = Use(UrlArguments.One(request, name + suffix), name + suffix, member, value => lookup.Bound(value, isUpper, isIncluded));
            }
        }

        // To ignore a filter would list keys that the caller has excluded.
        string? unreached = Members.Skip(equal.Count).Select(one => one.Name).FirstOrDefault(name => FixedValue(request, name) is not null);
        if ((unreached ?? Names.Except(used).FirstOrDefault(request.Query.ContainsKey)) is { } stray)
        {
            string order = string.Join(", ", Members.Select(one => one.Name));
            throw new InvalidRequestException(
                stray, $"The index cannot filter by {stray} here. Give a value or isNull=true for the first of ({order}), and bounds for the next.");
        }

        return UrlArguments.IsSet(request, Descending) ? lookup.Descending() : lookup;
    }

    private string? FixedValue(HttpRequest request, string member) => TemplateOf(member)?.Fill(request.HttpContext)
        ?? request.RouteValues.FirstOrDefault(one => Gives(one.Key, member)).Value?.ToString();

    private static IEnumerable<string> NamesOf(string member) => [member, member + IsNull, .. Bounds.Select(one => member + one.Suffix)];

    private static string NameOf(IndexMember member)
    {
        string name = string.Join('.', member.Path.Split('.').Select(WebJson.NameOf));
        return name is PageRoute.Limit or PageRoute.Cursor or Descending ? "_" + name : name;
    }

    private static T Use<T>(string? text, string name, IndexMember member, Func<string, T> use)
    {
        try
        {
            string value = WebArgumentWriter.CheckScalar(member.Scalar, text ?? "");
            _ = IndexValues.Encode(member, value);
            return use(value);
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw new InvalidArgumentException(name, error.InnerException ?? error);
        }
    }
}
