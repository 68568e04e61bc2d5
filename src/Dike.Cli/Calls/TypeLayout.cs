using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Cli.Calls;

/// <summary>What a contract says about the bytes of one type; see docs/reference/types.md.</summary>
internal sealed class TypeLayout
{
    public const byte NullHeader = 255;
    public const byte WideTag = 250;
    public const string CaseProperty = JsonRenderer.CaseProperty;

    public TypeLayout(ContractSheet sheet, string text)
    {
        var type = WireType.Parse(text);
        string[] words = (type.IsOfUser ? sheet.Find(LineKind.Type, text)?.Fields[0] ?? "" : type.Name).Split(' ');
        Name = text;
        Form = words[0];
        Scalar = WireType.SizeOf(words[^1]) is null ? null : words[^1];
        Arguments = type.Arguments;
        Members = sheet.MembersOf(text);
        Cases = Form switch { "union" => Members, "class" => sheet.MembersOf(WireType.SubclassesOf(text)), _ => [] };
        IsWrapper = Form is "class" or "struct" && Cases.Count == 0
            && Members is [{ Type: not "JsonElement" } only] && WireType.SizeOf(only.Type) is not null;
        IsDictionary = Form is "map" or "ordered" && new TypeLayout(sheet, Arguments[0]) is { IsPlain: true } or { IsWrapper: true };
    }

    public string Name { get; }

    /// <summary>A scalar's name, a kind of collection, or the kind of a user's type.</summary>
    public string Form { get; }

    /// <summary>The name of a scalar, or of an enum's integer. Otherwise null.</summary>
    public string? Scalar { get; }

    public IReadOnlyList<string> Arguments { get; }

    public IReadOnlyList<ContractPart> Members { get; }

    /// <summary>The subclasses or implementations.</summary>
    public IReadOnlyList<ContractPart> Cases { get; }

    /// <summary>Whether it is a JSON object with its keys as names. Other dictionaries are arrays of pairs.</summary>
    public bool IsDictionary { get; }

    /// <summary>Whether its only member is a scalar, as in a typed id. That scalar can stand for it.</summary>
    public bool IsWrapper { get; }

    /// <summary>Whether a value can be typed without JSON.</summary>
    public bool IsPlain => Scalar is not (null or "JsonElement");

    public bool IsCollection => Form is "list" or "stack" or "memory" or "set" or "map" or "ordered" or "heap";

    public bool IsBytes => Form is "list" or "memory" && Arguments is ["Byte"];

    public string Item => Arguments is [string only] ? only : $"tuple<{string.Join(", ", Arguments)}>";

    public string NameOf(ContractPart option) => JsonRenderer.NameOf(option.Type, Cases.Select(one => one.Type));

    public FormatException Undescribed() => JsonRenderer.Undescribed(Name);
}
