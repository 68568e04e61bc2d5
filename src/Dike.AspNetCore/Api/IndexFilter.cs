using System.Text.Json;
using Dike.AspNetCore.Errors;
using Dike.Client;
using Dike.Json;
using Dike.Migration;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Api;

/// <summary>Reads a look-up from a query string, such as <c>tenant=acme&amp;total.from=5&amp;descending=true</c>.</summary>
internal sealed class IndexFilter
{
    public const string Descending = "descending";
    public const string IsNull = ".isNull";
    public const string In = ".in";

    public static readonly (string Suffix, bool IsUpper, bool IsIncluded)[] Bounds =
        [(".from", false, true), (".after", false, false), (".upTo", true, true), (".before", true, false)];

    private readonly string _name;
    private readonly Dictionary<string, RequestTemplate> _arguments;

    /// <param name="machine">The machine.</param>
    /// <param name="name">The index.</param>
    /// <param name="distinct">The member whose distinct values the route lists, or null for a route that lists keys.</param>
    public IndexFilter(ApiMachine machine, string name, string? distinct = null)
    {
        IndexDefinition? index = Array.Find(machine.Contract.Indexes, one => one.Name == name);
        machine.Require(index is not null, $"it has no [StateIndex] named '{name}'");
        _name = name;
        _arguments = machine.Arguments;
        Members = [.. index.Members.Select(member => (NameOf(member), member))];
        Segment = JsonNamingPolicy.KebabCaseLower.ConvertName(name);
        if (distinct is null)
        {
            return;
        }

        int place = Array.FindIndex(Members, one => one.Name.Equals(distinct, StringComparison.OrdinalIgnoreCase) || one.Member.Name == distinct);
        machine.Require(place >= 0, $"the index {name} has no member '{distinct}'. Name one of {string.Join(", ", Members.Select(one => one.Name))}");
        machine.Require(
            Members.Skip(place).All(one => TemplateOf(one.Name) is null),
            $"ExposeDistinct lists {distinct}, but ArgumentFrom fixes that member or a later one. Put the fixed members first in the index");
        Distinct = (place, new IndexPath(Members[place].Member, machine.Contract.Schema, machine.Contract.Schema).Type);
        Segment += "/distinct-" + string.Join('-', Members[place].Name.TrimStart('_').Split('.').Select(JsonNamingPolicy.KebabCaseLower.ConvertName));
    }

    public string Segment { get; }

    public (string Name, IndexMember Member)[] Members { get; }

    /// <summary>The place and type of the member whose values the route lists, or null.</summary>
    public (int Place, Layout Type)? Distinct { get; }

    public IEnumerable<string> Names =>
        Members.Index().SelectMany(one => NamesOf(one.Item.Name, one.Index)).Concat(Distinct is null ? [Descending] : []);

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
        List<object?> equal = ReadEqual(request, used);
        if (equal.Count < Distinct?.Place)
        {
            string missing = Members[equal.Count].Name;
            throw new InvalidRequestException(missing, $"To list the values of {Members[Distinct.Value.Place].Name}, give {missing} too.");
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

    private static void RequireOneFilter(HttpRequest request, string name)
    {
        if (request.Query[name].Count > 1)
        {
            throw new InvalidRequestException(name, $"The parameter {name} is repeated. For any of several values, repeat {name}{In}.");
        }

        if (request.Query.ContainsKey(name + In) && (request.Query.ContainsKey(name) || UrlArguments.IsSet(request, name + IsNull)))
        {
            throw new InvalidRequestException(name + In, $"Give only one of {name}, {name}{In} and {name}{IsNull}.");
        }
    }

    private List<object?> ReadEqual(HttpRequest request, HashSet<string> used)
    {
        List<object?> equal = [];
        foreach ((string name, IndexMember member) in Members.Take(Distinct?.Place ?? Members.Length))
        {
            RequireOneFilter(request, name);
            if (FixedValue(request, name) is { } given)
            {
                equal.Add(Use(given, name, member, value => value));
            }
            else if (UrlArguments.IsSet(request, name + IsNull))
            {
                used.Add(name + IsNull);
                equal.Add(null);
            }
            else if (request.Query.ContainsKey(name))
            {
                used.Add(name);
                equal.Add(Use(UrlArguments.One(request, name), name, member, value => value));
            }
            else if (request.Query.ContainsKey(name + In))
            {
                used.Add(name + In);
                string[] values = [.. request.Query[name + In].Select(text => Use(text, name + In, member, value => value))];
                equal.Add(equal.Exists(value => value is AnyOf)
                    ? throw new InvalidRequestException(name + In, "Only one member can have several values.")
                    : new AnyOf(values));
            }
            else
            {
                break;
            }
        }

        return equal;
    }

    private string? FixedValue(HttpRequest request, string member) => TemplateOf(member)?.Fill(request.HttpContext)
        ?? request.RouteValues.FirstOrDefault(one => Gives(one.Key, member)).Value?.ToString();

    /// <summary>A route of distinct values takes only bounds for its member, and nothing for later ones.</summary>
    private IEnumerable<string> NamesOf(string member, int place)
    {
        string[] equal = place >= Distinct?.Place ? [] : [member, member + In, member + IsNull];
        return place > Distinct?.Place ? [] : [.. equal, .. Bounds.Select(one => member + one.Suffix)];
    }

    private static string NameOf(IndexMember member)
    {
        string name = string.Join('.', member.Name.Split('.').Select(WebJson.NameOf));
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
