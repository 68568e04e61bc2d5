using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Dike.Generators.Tests.Http;

/// <summary>Draws the source of classes and records with code in their members, and bodies for them. Each type can hold earlier ones.</summary>
internal sealed class RandomTypes
{
    public const string Shared = """
        public enum Shade { Light, DarkRed }

        public sealed class EvenAttribute : ValidationAttribute
        {
            public override bool IsValid(object? value) => value is int number && number % 2 == 0;
        }

        public static class Guard
        {
            public static int Positive(int number) => number >= 0 ? number : throw new ArgumentOutOfRangeException(nameof(number));
            public static int Small(int number) => number < 100 ? number : throw new System.Text.Json.JsonException("It is too large.");
        }
        """;

    private static readonly Kind[] Plain =
    [
        new("int", "4", ["2", "8", "\"6\""], ["-5", "3", "500", "\"x\"", "null"], ["[Range(1, 100)]", "[Even]"],
            ["Guard.Positive(#)", "Guard.Small(#)", "# + 2"]),
        new("string?", "\"d@e\"", ["\"A@b \"", "\"k@Z\""], ["\"\"", "\"no address\"", "null", "7"],
            ["[Required]", "[StringLength(5)]", "[EmailAddress]"], ["#?.Trim().ToLowerInvariant()", "(# ?? \"none@\") + \"!\""]),
        new("bool", "true", ["true", "false"], ["1"], [], ["!#"]),
        new("double", "1.5", ["0.25", "7"], ["-1", "true"], ["[Range(0.0, 9.5)]"], ["# / 2"]),
        new("Shade", "Shade.DarkRed", ["\"Light\"", "\"darkRed\""], ["\"Blue\""], [], ["#"]),
        new("DateTimeOffset?", "null", ["\"2025-01-31T09:30:00.12+02:00\""], ["\"today\"", "null"], ["[Required]"], ["#?.ToUniversalTime()"]),
        new("List<int>?", "null", ["[1]", "[3,2]"], ["[]", "[1,2,3]", "{}"], ["[Length(1, 2)]"], ["#?.Order().ToList()"]),
    ];

    private readonly Random _random;
    private readonly List<Member[]> _types = [];
    private readonly StringBuilder _source = new();

    public RandomTypes(int seed, int count)
    {
        _random = new Random(seed);
        for (int index = 0; index < count; index++)
        {
            AddType($"T{index}");
        }
    }

    public string Source => _source.ToString();

    /// <summary>Most are valid. The others have a bad value, or lack a member, or have one that is unknown or not public.</summary>
    public JsonObject BodyOf(int type, JsonNamingPolicy names)
    {
        JsonObject body = [];
        foreach (Member member in _types[type].Where(member => _random.Next(20) < (member.IsKnown ? 18 : 2)))
        {
            body[member.JsonName ?? names.ConvertName(member.Name)] = ValueOf(member.Kind, names);
        }

        return body;
    }

    private JsonNode? ValueOf(Kind kind, JsonNamingPolicy names) => kind.Nested switch
    {
        null => JsonNode.Parse(Pick(_random.Next(7) == 0 ? kind.Bad : kind.Good)),
        _ when _random.Next(4) == 0 => null,
        int type when kind.Type.StartsWith("List", StringComparison.Ordinal) => new JsonArray(BodyOf(type, names), BodyOf(type, names)),
        int type => BodyOf(type, names),
    };

    private T Pick<T>(T[] items) => items[_random.Next(items.Length)];

    private Kind NextKind()
    {
        if (_types.Count == 0 || _random.Next(5) > 0)
        {
            return Pick(Plain);
        }

        int nested = _random.Next(_types.Count);
        return new(Pick([$"T{nested}?", $"List<T{nested}>?"]), "null", [], [], ["[Required]"], ["#"]) { Nested = nested };
    }

    private string RuleOf(Kind kind) => kind.Rules.Length > 0 && _random.Next(2) == 0 ? Pick(kind.Rules) : "";

    private string CodeOf(Kind kind, string value) => Pick(kind.Code).Replace("#", value, StringComparison.Ordinal);

    private void AddType(string name)
    {
        Member[] taken = [.. Enumerable.Range(0, _random.Next(3)).Select(index => new Member($"TakenPart{index}", NextKind()))];
        (Member Member, string Source)[] others = [.. Enumerable.Range(0, 1 + _random.Next(3)).Select(index => NextMember($"OwnPart{index}"))];
        bool isRecord = _random.Next(2) == 0;
        bool validates = _random.Next(3) == 0;
        string defaulted = _random.Next(2) == 0 && taken.Length > 0 ? " = " + taken[^1].Kind.Default : "";
        string parameters = string.Join(", ", taken.Select(one => $"{(isRecord ? RuleOf(one.Kind) : "")} {one.Kind.Type} {one.Name}")) + defaulted;
        string header = isRecord ? $"record {name}({parameters})" : $"class {name}";
        _source.AppendLine("public sealed " + header + (validates ? " : IValidatableObject {" : " {"));
        if (!isRecord)
        {
            string body = string.Concat(taken.Select(one => $"this.{one.Name} = {CodeOf(one.Kind, one.Name)}; "));
            _source.AppendLine("public " + name + $"({parameters}) {{ {body}}}");
            _source.AppendJoin('\n', taken.Select(one => $"{RuleOf(one.Kind)} public {one.Kind.Type} {one.Name} {{ get; }}")).AppendLine();
        }

        if (validates)
        {
            _source.AppendLine("public int Nights { get; set; }");
            _source.AppendLine("public IEnumerable<ValidationResult> Validate(ValidationContext context) => Nights < 0 ? [new(\"Too few.\")] : [];");
        }

        _source.AppendJoin('\n', others.Select(one => one.Source)).AppendLine("}");
        _types.Add([.. taken, .. others.Select(one => one.Member), .. validates ? new[] { new Member("Nights", Plain[0]) } : []]);
    }

    private (Member, string) NextMember(string name)
    {
        Kind kind = NextKind();
        var known = new Member(name, kind);
        Member hidden = known with { IsKnown = false };
        string declared = $"{kind.Type} {name}";
        string rule = RuleOf(kind);
        return _random.Next(12) switch
        {
            0 => (known, $"{rule} public {declared} {{ get; set; }} = {kind.Default};"),
            1 => (known, $"{rule} public required {declared} {{ get; init; }}"),
            2 => (known, $"{rule} public {declared} {{ get; init => field = {CodeOf(kind, "value")}; }}"),
            3 => (known, $"{rule} public required {declared} {{ get; set => field = {CodeOf(kind, "value")}; }}"),
            4 when kind.Type != "int" => (known, $"public {declared} {{ get => {CodeOf(kind, "field")}; init; }}"),
            5 => (known, $"public {declared} {{ get; private set; }} = {kind.Default};"),
            6 => (hidden, $"internal {declared} {{ get; set; }} = {kind.Default};"),
            7 => (hidden, $"private {declared} = {kind.Default}; public string Shown{name} => $\"{{{name} == null}}\";"),
            8 => (known, $"[JsonIgnore] public {declared} {{ get; set; }} = {kind.Default};"),
            9 => (known with { JsonName = "x-" + name }, $"{rule} [JsonPropertyName(\"x-{name}\")] public {declared} {{ get; set; }}"),
            10 => (known, $"[JsonInclude] public {declared} {{ get; private set; }}"),
            11 when kind.Nested is null =>
                (known, $"[JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public {declared} {{ get; set; }}"),
            _ => (known, $"{rule} public {declared} {{ get; set; }}"),
        };
    }

    /// <summary>A type with samples of its JSON, attributes that fit it, and expressions that change or refuse the value <c>#</c>.</summary>
    private sealed record Kind(string Type, string Default, string[] Good, string[] Bad, string[] Rules, string[] Code)
    {
        public int? Nested { get; init; }
    }

    private sealed record Member(string Name, Kind Kind, bool IsKnown = true, string? JsonName = null);
}
