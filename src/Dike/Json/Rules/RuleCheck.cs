using System.Buffers.Binary;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dike.Migration;

namespace Dike.Json;

/// <summary>One pass of <see cref="ArgumentRules"/> over encoded arguments. Each method returns the length of its value.</summary>
internal sealed class RuleCheck(ArgumentRules rules, WebJson json)
{
    private const int MaxFaults = 20;

    private readonly ValuePath _path = new("");
    private bool _hasTimedOut;

    public List<(string Place, string Message)> Faults { get; } = [];

    public int Value(Layout type, ReadOnlySpan<byte> bytes)
    {
        if (type.Form == LayoutForm.Nullable)
        {
            return bytes[0] == 0 ? 1 : 1 + Value(type.Item, bytes[1..]);
        }

        if (type.Form == LayoutForm.Collection && type.Parts is not [{ Form: LayoutForm.Scalar or LayoutForm.Enum }])
        {
            return Items(type, bytes);
        }

        if (!(type.HasMembers || type.HasHeader) || IsNull(type, bytes))
        {
            return type.Measure(bytes);
        }

        if (type.IsPlain(bytes))
        {
            return Members(type, bytes);
        }

        Layout subclass = type.Cases[type.CaseOf(bytes, out int header)].Layout;
        return header + Value(subclass, bytes[header..]);
    }

    private static bool IsNull(Layout type, ReadOnlySpan<byte> bytes) => !type.Null.IsEmpty && bytes.StartsWith(type.Null);

    private static RuleValue Read(Layout declared, ReadOnlySpan<byte> bytes)
    {
        Layout type = ArgumentRules.Unwrap(declared);
        ReadOnlySpan<byte> value = type == declared ? bytes : bytes[1..];
        if (type.IsSimple)
        {
            string text = ArgumentRules.TextOf(type, value[..type.Measure(value)].ToArray());
            return new(text, text.Length);
        }

        return new(null, type.Form == LayoutForm.Collection ? BinaryPrimitives.ReadInt32LittleEndian(value) : 0);
    }

    private int Items(Layout type, ReadOnlySpan<byte> bytes)
    {
        int count = BinaryPrimitives.ReadInt32LittleEndian(bytes);
        int at = sizeof(int);
        for (int index = 0; index < count; index++)
        {
            if (type.HasSimpleKeys)
            {
                _path.EnterKey(KeyOf(type.Parts[0], bytes[at..]));
            }
            else
            {
                _path.EnterItem(index);
            }

            foreach (Layout part in type.Parts)
            {
                at += Value(part, bytes[at..]);
            }

            _path.Leave();
        }

        return at;
    }

    private static string KeyOf(Layout type, ReadOnlySpan<byte> bytes)
    {
        JsonNode? key = JsonRenderer.RenderForWeb(type, bytes[..type.Measure(bytes)].ToArray());
        return $"{(type.IsWrapper ? key?[0] : key)}";
    }

    private int Members(Layout type, ReadOnlySpan<byte> bytes)
    {
        WebMember[] members = json.MembersOf(type);
        int at = type.HasHeader ? 1 : 0;
        int count = type.HasHeader ? bytes[0] : members.Length;
        bool hasNames = WebJson.IsObject(type) || type.Form != LayoutForm.Tuple;
        for (int index = 0; index < members.Length; index++)
        {
            WebMember member = members[index];
            if (hasNames)
            {
                _path.EnterMember(member.Name);
            }
            else
            {
                _path.EnterItem(index);
            }

            if (index < count && (type.HasHeader || at < bytes.Length || !member.Member.IsAppended))
            {
                at += Member(member.Member, bytes[at..]);
            }
            else if (member.Default is { } absent)
            {
                Member(member.Member, absent);
            }

            _path.Leave();
        }

        return at;
    }

    private int Member(LayoutMember member, ReadOnlySpan<byte> bytes)
    {
        if (rules.Skips(member))
        {
            return member.Layout.Measure(bytes);
        }

        if (Faults.Count < MaxFaults && !_hasTimedOut && rules.Of(member) is [_, ..] own)
        {
            Apply(own, IsNull(member.Layout, bytes) ? null : Read(member.Layout, bytes));
        }

        return Value(member.Layout, bytes);
    }

    private void Apply(ValueRule[] own, RuleValue? value)
    {
        // Patterns come last and only for a value that the other rules take, so a length limit bounds their work.
        ValueRule? broken = Array.Find(own, rule => !rule.IsPattern && !Accepts(rule, value))
            ?? Array.Find(own, rule => rule.IsPattern && !Accepts(rule, value));
        if (broken is not null)
        {
            Faults.Add((_path.ToString(), broken.Message));
        }
    }

    private bool Accepts(ValueRule rule, RuleValue? value)
    {
        try
        {
            return value is { } given ? rule.Accepts(given) : rule.AcceptsNull;
        }
        catch (RegexMatchTimeoutException)
        {
            // Each further item of a list could take as long.
            _hasTimedOut = true;
            return false;
        }
    }
}
