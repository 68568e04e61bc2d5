using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.Generators.Tests.Consumers;
using Dike.Json;
using Dike.Migration;

namespace Dike.Generators.Tests;

/// <summary>Damages valid arguments at random. The readers may only accept or refuse them, with memory in proportion to the input.</summary>
public sealed class JsonFuzzTests
{
    private const string Source = """
        using System.ComponentModel.DataAnnotations;

        public enum Plan { Free, Pro }
        [Flags] public enum Rights { Read = 1, Write = 2 }
        public abstract record Payment;
        public sealed record Card([CreditCard] string Number) : Payment;
        public sealed record Cash([Range(0, 10)] decimal Amount) : Payment;
        public readonly record struct Sku([MinLength(1)] string Value);
        public sealed record Item(
            [AllowedValues(Plan.Pro)] Plan Plan = 0, Rights Rights = 0, Payment? Payment = null, Sku? Sku = null, [Range(1, 9)] long? Big = null,
            double Real = 0, [MaxLength(4)] byte[]? Bytes = null, DateTimeOffset? At = null, TimeSpan? Span = null, HashSet<string>? Set = null,
            Dictionary<string, List<int>>? Groups = null, Dictionary<Sku, Item?>? Pairs = null, (int Row, string Seat)? Named = null,
            (int, Sku?)? Pair = null, System.Text.Json.JsonElement? Any = null, [Length(1, 2)] Item[]? Parts = null, Guid Id = default,
            [RegularExpression("[a-z]+")] string? Text = null, char Letter = 'a', Uri? Link = null, System.Numerics.BigInteger? Huge = null);
        [StateMachine] public partial class M { [Command] public void Put(Item item) { } }
        """;

    private const string Valid = """
        {"plan":"Pro","rights":"Read, Write","payment":{"$type":"Cash","amount":"1.5"},"sku":"k","big":"5","real":0.1,"bytes":"AQI=",
        "at":"2025-01-31T09:30:00Z","span":"01:00:00","set":["b","a"],"groups":{"x":[1,2],"y":[]},"pairs":{"p":{"text":"t"},"q":null},
        "named":{"row":1,"seat":"A"},"pair":[1,"k"],"any":{"a":[null]},"parts":[{"payment":{"$type":"Card","number":"1"}}],
        "id":"00000000-0000-0000-0000-000000000001","text":"abc","letter":"é","link":"https://example.org/a","huge":"12345678901234567890123"}
        """;

    private static readonly string[] Values =
    [
        "null", "true", "0", "-1", "1e999", "1e-999", "0.5", "99999999999999999999999999999999999999999", "[]", "{}", "[[]]", "[null,null]", "\"\"",
        "\" \"", "\"\\ud800\"", "\"\\u0000\"", "\"NaN\"", "\"Pro\"", "\"9999-12-31T23:59:59-14:00\"", "\"10675199.02:48:06\"", "{\"\":{}}",
        "{\"$type\":1}", "{\"$type\":\"Card\"}", "{\"\\udc00\":1}", $"\"{new string('9', 2_000)}\"", $"\"{new string(',', 500)}\"",
    ];

    private static readonly MachineProbe Build = MachineProbe.Of(Consumer.Of(Source).Load(), "M");
    private static readonly MachineSchema Schema = Build.Contract.Schema;
    private static readonly Layout Arguments = new LayoutReader(Schema, Schema).Arguments(Schema.Sheet.Methods.Single());
    private static readonly WebJson Json = new(Build.Contract);
    private static readonly ArgumentRules Rules = new(Json, Arguments);
    private static readonly WebArgumentWriter Web = new(Schema, Json);
    private static readonly ArgumentWriter Tool = new(Schema);

    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(1, Tier.Pick(2, 50))];

    private static Layout Item => Arguments.Members[0].Layout;

    [SlowTheory]
    [MemberData(nameof(Seeds))]
    public void DamagedJson_IsRefused_OrComesBackTheSame(int seed)
    {
        var random = new Random(seed);
        int accepted = 0;
        Assert.NotNull(TryEncode(Web, Valid));
        for (int round = 0; round < 2_000; round++)
        {
            string json = Damage(random);
            byte[]? bytes = Bounded(json.Length, json, () => TryEncode(Web, json));
            Bounded(json.Length, json, () => TryEncode(Tool, json));
            if (bytes is not null)
            {
                accepted++;
                Assert.True(Arguments.Check(bytes) == Fit.Yes, json);
                Build.Invoke(Build.Create(), Build.Contract.Methods[0].Tag, bytes);
                Bounded(json.Length, json, () => Rules.Check(bytes));
                string shown = JsonRenderer.RenderForWeb(Item, bytes)?.ToJsonString() ?? "null";
                Assert.Equal(shown, JsonRenderer.RenderForWeb(Item, TryEncode(Web, shown)!)?.ToJsonString() ?? "null");
            }
        }

        Assert.InRange(accepted, 100, 1_900);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Seeds))]
    public void DamagedBytes_AreRenderedForAnOperator(int seed)
    {
        var random = new Random(seed);
        byte[] valid = TryEncode(Web, Valid)!;
        for (int round = 0; round < 2_000; round++)
        {
            bool isCut = random.Next(4) == 0;
            byte[] bytes = valid[..(isCut ? random.Next(1, valid.Length) : valid.Length)];
            bytes[random.Next(bytes.Length)] = random.GetItems<byte>([0, 1, 127, 128, 250, 255, (byte)random.Next()], 1)[0];

            JsonNode? shown = Bounded(bytes.Length, Convert.ToHexString(bytes), () => JsonRenderer.Render(Item, bytes, isCut));

            Assert.NotEmpty(shown?.ToJsonString() ?? "null");
        }
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("{'groups':{'KEY':[MANY0]}}", "0,")]
    [InlineData("{'groups':{'KEY':[MANY'x']}}", "0,")]
    [InlineData("{'pairs':{'KEY':{'parts':[MANY{}]}}}", "{},")]
    [InlineData("{'set':[MANY'']}", "'NUMBER',")]
    [InlineData("{'groups':{MANY'':[]}}", "'NUMBER':[],")]
    [InlineData("{'any':[MANY0]}", "[],")]
    [InlineData("{'rights':'MANYRead'}", "Read,")]
    public void TenTimesTheInput_AllocatesAboutTenTimesAsMuch(string frame, string item)
    {
        AllocatedFor(10);

        Assert.InRange(AllocatedFor(10_000), 1, 20 * AllocatedFor(1_000));

        long AllocatedFor(int count)
        {
            string many = string.Concat(Enumerable.Range(0, count).Select(index => item.Replace("NUMBER", $"{index}", StringComparison.Ordinal)));
            string json = frame.Replace("MANY", many, StringComparison.Ordinal).Replace("KEY", new string('k', count), StringComparison.Ordinal);
            long before = GC.GetAllocatedBytesForCurrentThread();
            TryEncode(Tool, json.Replace('\'', '"'));
            if (TryEncode(Web, json.Replace('\'', '"')) is { } bytes)
            {
                Rules.Check(bytes);
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Output_StopsAtItsLimit()
    {
        var defaults = JsonElement.Parse($"{{\"parts\":[{string.Join(',', Enumerable.Repeat("{}", 1_000))}]}}");

        Assert.InRange(Web.Encode(Item, defaults, "item").Length, 10_001, int.MaxValue);
        Assert.Throws<ArgumentsTooLargeException>(() => Web.Encode(Item, defaults, "item", maxBytes: 10_000));
    }

    private static byte[]? TryEncode(ArgumentWriter writer, string json)
    {
        try
        {
            return writer.Encode(Item, JsonElement.Parse(json), "item") is var bytes and not [Layout.NullHeader] ? bytes : null;
        }
        catch (JsonException)
        {
            return null;
        }
        catch (InvalidArgumentException error)
        {
            Assert.StartsWith("item", error.Place, StringComparison.Ordinal);
            return null;
        }
    }

    private static T Bounded<T>(int inputBytes, string input, Func<T> read)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        T result = default!;
        Exception? error = Record.Exception(() => result = read());
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.True(error is null && allocated < (1 << 20) + (200L * inputBytes), $"{allocated} bytes for {input}: {error}");
        return result;
    }

    /// <summary>Replaces, copies or drops a few values, and sometimes a character.</summary>
    private static string Damage(Random random)
    {
        JsonNode root = JsonNode.Parse(Valid)!;
        for (int edits = random.Next(1, 4); edits > 0; edits--)
        {
            JsonNode[] nodes = [.. Descendants(root)];
            JsonNode victim = nodes[random.Next(nodes.Length)];
            JsonNode next = random.Next(3) == 0 ? nodes[random.Next(nodes.Length)].DeepClone() : $"@{random.Next(Values.Length)}@";
            if (random.Next(5) == 0 && victim.Parent is JsonObject owner)
            {
                owner.Remove(victim.GetPropertyName());
            }
            else
            {
                Replace(victim, next);
            }
        }

        string json = Values.Index()
            .Aggregate(root.ToJsonString(), (text, value) => text.Replace($"\"@{value.Index}@\"", value.Item, StringComparison.Ordinal));
        int at = random.Next(json.Length);
        return random.Next(5) == 0 ? json[..at] + "0-.e\"\\,:[]{} Z"[random.Next(14)] + json[(at + 1)..] : json;
    }

    private static void Replace(JsonNode victim, JsonNode next)
    {
        if (victim.Parent is JsonArray list)
        {
            list[victim.GetElementIndex()] = next;
        }
        else
        {
            victim.Parent![victim.GetPropertyName()] = next;
        }
    }

    private static IEnumerable<JsonNode> Descendants(JsonNode node)
    {
        IEnumerable<JsonNode?> children = node is JsonObject members ? members.Select(member => member.Value) : node as JsonArray ?? [];
        return children.OfType<JsonNode>().SelectMany(child => Descendants(child).Prepend(child));
    }
}
