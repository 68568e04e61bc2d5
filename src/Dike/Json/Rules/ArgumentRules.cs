using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Json;

/// <summary>
/// The validation attributes of one method's arguments. A tool that lacks the app's assembly checks them on the encoded bytes, before it
/// sends a call. Thread-safe.
/// </summary>
internal sealed class ArgumentRules
{
    private readonly WebJson _json;
    private readonly Layout _arguments;
    private readonly Dictionary<string, ValueRule[]> _rules = [];
    private readonly HashSet<string> _skipped = [];
    private readonly HashSet<Layout> _seen = [];
    private readonly List<(string Rule, string Place)> _unsupported = [];

    public ArgumentRules(WebJson json, Layout arguments)
    {
        _json = json;
        _arguments = arguments;
        Add(arguments);
    }

    /// <summary>The attributes that are not checked, each with its place in C#, such as <c>Tip(amount)</c> or <c>Order.Count</c>.</summary>
    public IReadOnlyList<(string Rule, string Place)> Unsupported => _unsupported;

    /// <summary>The <see cref="RuleValue.Text"/> of an encoded scalar or enum.</summary>
    public static string TextOf(Layout type, byte[] value)
    {
        using var input = new BinaryReader(new MemoryStream(value));
        return new JsonScalars(input).Scalar(type.Kind)?.ToString() ?? "";
    }

    public static Layout Unwrap(Layout type) => type.Form == LayoutForm.Nullable ? type.Item : type;

    public ValueRule[] Of(LayoutMember member) => _rules.GetValueOrDefault(member.Place, []);

    /// <summary>Whether <c>[SkipValidation]</c> exempts the member and all that it holds.</summary>
    public bool Skips(LayoutMember member) => _skipped.Contains(member.Place);

    /// <summary>The first 20 broken rules, each with its place in JSON.</summary>
    public IReadOnlyList<(string Place, string Message)> Check(ReadOnlySpan<byte> arguments)
    {
        if (_rules.Count == 0)
        {
            return [];
        }

        var check = new RuleCheck(this, _json);
        check.Value(_arguments, arguments);
        return check.Faults;
    }

    private void Add(Layout type)
    {
        if (!_seen.Add(type))
        {
            return;
        }

        _unsupported.AddRange(_json.RulesAt(type.Type).Select(note => (new RuleText(note).Name, type.Label)));
        foreach (LayoutMember member in type.HasMembers ? type.Members : [])
        {
            if (_json.RulesAt(member.Place).Contains(SchemaNote.SkipRules))
            {
                _skipped.Add(member.Place);
                continue;
            }

            string label = type.Form == LayoutForm.Arguments ? member.Place : $"{type.Label}.{member.Name}";
            if (AttributeRules.AllOf(_json, member, rule => _unsupported.Add((rule, label))) is [_, ..] rules)
            {
                _rules[member.Place] = rules;
            }

            Add(member.Layout);
        }

        foreach (Layout part in type.Parts.Concat(type.Cases.Select(one => one.Layout)))
        {
            Add(part);
        }
    }
}
