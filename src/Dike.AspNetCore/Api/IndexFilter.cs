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

    public IndexFilter(ApiMachine machine, string name)
    {
        IndexDefinition? index = Array.Find(machine.Contract.Indexes, one => one.Name == name);
        machine.Require(index is not null, $"it has no [StateIndex] named '{name}'");
        _name = name;
        Members = [.. index.Members.Select(member => (NameOf(member), member))];
    }

    public string Segment => JsonNamingPolicy.KebabCaseLower.ConvertName(_name);

    public (string Name, IndexMember Member)[] Members { get; }

    public IEnumerable<string> Names => Members.SelectMany(one => NamesOf(one.Name)).Append(Descending);

    public DikeIndexChannel Read(HttpRequest request, ICallChannel channel)
    {
        HashSet<string> used = [Descending];
        List<object?> equal = [];
        foreach ((string name, IndexMember member) in Members)
        {
            bool isNull = UrlArguments.IsSet(request, name + IsNull);
            if (!isNull && !request.Query.ContainsKey(name))
            {
                break;
            }

            used.Add(isNull ? name + IsNull : name);
            equal.Add(isNull ? null : Use(request, name, member, value => value));
        }

        var lookup = DikeIndexChannel.Of(channel, _name, [.. equal]);
        foreach ((string name, IndexMember member) in Members.Skip(equal.Count).Take(1))
        {
            foreach ((string suffix, bool isUpper, bool isIncluded) in Bounds.Where(one => request.Query.ContainsKey(name + one.Suffix)))
            {
                used.Add(name + suffix);
                lookup = Use(request, name + suffix, member, value => lookup.Bound(value, isUpper, isIncluded));
            }
        }

        // To ignore a filter would list keys that the caller has excluded.
        if (Names.Except(used).FirstOrDefault(request.Query.ContainsKey) is { } stray)
        {
            string order = string.Join(", ", Members.Select(one => one.Name));
            throw new InvalidRequestException(
                stray, $"The index cannot filter by {stray} here. Give a value or isNull=true for the first of ({order}), and bounds for the next.");
        }

        return UrlArguments.IsSet(request, Descending) ? lookup.Descending() : lookup;
    }

    private static IEnumerable<string> NamesOf(string member) => [member, member + IsNull, .. Bounds.Select(one => member + one.Suffix)];

    private static string NameOf(IndexMember member)
    {
        string name = string.Join('.', member.Path.Split('.').Select(WebJson.NameOf));
        return name is PageRoute.Limit or PageRoute.Cursor or Descending ? "_" + name : name;
    }

    private static T Use<T>(HttpRequest request, string name, IndexMember member, Func<string, T> use)
    {
        try
        {
            string value = WebArgumentWriter.CheckScalar(member.Scalar, UrlArguments.One(request, name) ?? "");
            _ = IndexValues.Encode(member, value);
            return use(value);
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw new InvalidArgumentException(name, error.InnerException ?? error);
        }
    }
}
