using System.Buffers.Binary;
using System.Text;
using Dike.AspNetCore.Api;
using Dike.AspNetCore.Errors;
using Dike.Json;
using Dike.Migration;
using Microsoft.AspNetCore.Http;

namespace Dike.AspNetCore.Binding;

/// <summary>
/// Puts the caller's prefix before each string that <c>KeyArgument</c> covers. It works on the encoded arguments, so no constructor, converter
/// or default value of the user's gets round it. Thread-safe.
/// </summary>
internal sealed class KeyArguments
{
    private readonly ArgumentPlace _arguments;

    /// <summary>The prefix of each name that the app has given and this method has. Null stands for any value.</summary>
    private readonly Dictionary<string, RequestTemplate?> _prefixes;

    public KeyArguments(ApiMachine machine, Layout arguments)
    {
        _arguments = new("", arguments);
        _prefixes = new(machine.KeyPrefixes.Where(one => _arguments.Find(one.Key).Any()), StringComparer.OrdinalIgnoreCase);
        Templates = [.. _prefixes.Values.OfType<RequestTemplate>()];
        foreach (string name in _prefixes.Where(one => one.Value is not null).Select(one => one.Key))
        {
            machine.Require(
                _arguments.Find(name).SelectMany(place => WebJson.Reach(place.Layout)).Any(type => new ArgumentPlace(name, type).IsString),
                $"KeyArgument cannot put a prefix before '{name}', which holds no string. Let the handler build the key from it and from an "
                + $"argument that ArgumentFrom fills with the tenant, and call AllowAnyValue(\"{name}\")");
            machine.Require(!machine.Arguments.ContainsKey(name), $"both ArgumentFrom and KeyArgument name '{name}'. Keep one");
        }
    }

    public RequestTemplate[] Templates { get; }

    public bool Has(string name) => _prefixes.ContainsKey(name);

    /// <summary>The places in a parameter that hold such a type, and that get no prefix and are not allowed to have any value.</summary>
    public IEnumerable<string> FindOpen(ApiParameter parameter, Func<Layout, bool> canBeKey) =>
        FindOpen(_arguments.Member(_arguments.Layout.Members[parameter.Declared.Position]), null, [], canBeKey);

    /// <exception cref="InvalidRequestException">A key is empty or too long, or the request lacks a value of the prefix.</exception>
    public byte[] AddPrefixes(HttpContext http, byte[] arguments) => Templates.Length == 0 ? arguments : Rewrite(http, _arguments, null, arguments);

    private static byte[] KeyOf(string name, string prefix, byte[] value)
    {
        // The codecs give a negative length to a string that UTF-8 cannot carry.
        string sent = Encoding.UTF8.GetString(value.AsSpan(sizeof(int)));
        string? fault = BinaryPrimitives.ReadInt32LittleEndian(value) < 0
            ? "A key must be text that UTF-8 can carry."
            : KeyRing.Invalid(sent) ?? KeyRing.Invalid(prefix + sent);
        if (fault is not null)
        {
            throw new InvalidRequestException(name, $"Argument {name}: {fault}");
        }

        return ScalarWriter.Encode(nameof(String), prefix + sent);
    }

    private IEnumerable<string> FindOpen(ArgumentPlace place, RequestTemplate? outer, Layout[] around, Func<Layout, bool> canBeKey)
    {
        bool isNamed = _prefixes.TryGetValue(place.Name, out RequestTemplate? own);
        RequestTemplate? prefix = isNamed ? own : outer;
        bool IsOpen(Layout type) => canBeKey(type) && !(prefix is not null && new ArgumentPlace(place.Name, type).IsString);
        if ((isNamed && own is null) || !WebJson.Reach(place.Layout).Any(IsOpen))
        {
            return [];
        }

        // A recursive type has no last place, so it is named where it comes again.
        return IsOpen(place.Layout) || around.Contains(place.Layout)
            ? [place.Name]
            : place.Parts.SelectMany(part => FindOpen(part, prefix, [.. around, place.Layout], canBeKey));
    }

    private byte[] Rewrite(HttpContext http, ArgumentPlace place, RequestTemplate? outer, byte[] value)
    {
        Layout type = place.Layout;
        RequestTemplate? prefix = _prefixes.GetValueOrDefault(place.Name, outer);
        bool hasKeys = prefix is not null || _prefixes.Any(one => one.Value is not null && place.Leads(one.Key));
        if (!hasKeys || (!type.Null.IsEmpty && type.Null.SequenceEqual(value)))
        {
            return value;
        }

        if (place.IsString)
        {
            return prefix is null ? value : KeyOf(place.Name, prefix.Fill(http), value);
        }

        if (!type.IsPlain(value))
        {
            ArgumentPlace subclass = place.Subclass(type.Cases[type.CaseOf(value, out int header)]);
            return [.. value[..header], .. Rewrite(http, subclass, prefix, value[header..])];
        }

        return type.HasMembers ? RewriteMembers(http, place, prefix, value)
            : type.Form is LayoutForm.Nullable or LayoutForm.Collection && !type.IsBytes ? RewriteItems(http, place, prefix, value)
            : value;
    }

    private byte[] RewriteItems(HttpContext http, ArgumentPlace place, RequestTemplate? prefix, byte[] value)
    {
        (int at, int count) = place.Layout.Form == LayoutForm.Nullable ? (1, 1) : (sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(value));
        List<byte> output = [.. value[..at]];
        foreach (ArgumentPlace part in Enumerable.Repeat(place.Parts, count).SelectMany(item => item))
        {
            int length = part.Layout.Measure(value.AsSpan(at));
            output.AddRange(Rewrite(http, part, prefix, value[at..(at + length)]));
            at += length;
        }

        return [.. output];
    }

    /// <summary>The codecs leave out an appended member that has its initial value. It is written if that gets a prefix.</summary>
    private byte[] RewriteMembers(HttpContext http, ArgumentPlace place, RequestTemplate? prefix, byte[] value)
    {
        Layout type = place.Layout;
        var ranges = new Range[type.Members.Length];
        type.Split(value, ranges);
        List<byte[]> members = [];
        int count = 0;
        foreach ((LayoutMember member, Range range) in type.Members.Zip(ranges))
        {
            bool isAbsent = member.IsAppended && range.Equals(default(Range));
            if ((isAbsent ? member.FindInitial()?.Bytes : value[range]) is not { } before)
            {
                break;
            }

            members.Add(Rewrite(http, place.Member(member), prefix, before));
            if (!isAbsent || !members[^1].AsSpan().SequenceEqual(before))
            {
                count = members.Count;
            }
        }

        byte[] header = type.HasHeader ? [(byte)count] : [];
        return [.. header, .. members.Take(count).SelectMany(bytes => bytes)];
    }
}
