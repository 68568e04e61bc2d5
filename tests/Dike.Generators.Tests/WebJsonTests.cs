using System.Text.Json;
using Dike.Generators.Tests.Consumers;
using Dike.Json;
using Dike.Migration;

namespace Dike.Generators.Tests;

/// <summary>The JSON of imports and exports, for machines that need a contract file or unusual declarations.</summary>
public sealed class WebJsonTests
{
    private const string Machine = "[StateMachine] public partial class M { [Command] public void Put(Item item) { } }";

    [Fact]
    public void AppendedParts_AreSentOnlyIfSet_AndAlwaysShown()
    {
        MachineProbe build = Load(
            "public sealed record Item(byte Size, long Price = 5) { public List<int> Marks { get; init; } = [6]; }"
                + Machine.Replace("Item item", "Item item, byte more = 7", StringComparison.Ordinal),
            Load("public sealed record Item(byte Size);" + Machine).Contract.Text);
        const string Whole = "{'item':{'size':3,'marks':[6],'price':'5'},'more':7}";

        Assert.Equal(("0103", Whole), RoundTrip(build, "{'item':{'size':3}}"));
        Assert.Equal(("0103", Whole), RoundTrip(build, Whole));
        Assert.Equal("{'item':{'size':3,'marks':[6],'price':'9'},'more':8}", RoundTrip(build, "{'item':{'size':3,'price':9},'more':8}").Json);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Box<string?>", "{'next':null,'value':null}", "null")]
    [InlineData("Box<string>", "{'next':null,'value':''}", "{'next':null,'value':null}")]
    [InlineData("(string A, string? B)?[]", "[null,{'a':'','b':null}]", "[{'a':null,'b':''}]")]
    [InlineData("KeyValuePair<string, string?>", "['',null]", "[null,'']")]
    [InlineData("string?[,]", "[[null,''],1,2]", "[null,0,0]")]
    [InlineData("Dictionary<bool, Stack<Int128>?>", "{'false':null,'true':['-1','2']}", "{'true':[null]}")]
    [InlineData("System.Collections.Immutable.ImmutableArray<char>", "['a']", "null")]
    public void Null_IsTakenOnlyWhereItIsDeclared(string type, string good, string bad)
    {
        MachineProbe build = Load($"public sealed record Box<T>(T Value, Box<T>? Next); public sealed record Item({type} It); {Machine}");

        Assert.Equal($"{{'item':{{'it':{good}}}}}", RoundTrip(build, $"{{'item':{{'it':{good}}}}}").Json);
        Assert.Throws<InvalidArgumentException>(() => RoundTrip(build, $"{{'item':{{'it':{bad}}}}}"));
    }

    private static MachineProbe Load(string source, string contracts = "") => MachineProbe.Of(Consumer.Recorded(contracts, source).Load(), "M");

    private static (string Bytes, string Json) RoundTrip(MachineProbe build, string json)
    {
        MachineSchema schema = build.Contract.Schema;
        Layout arguments = new LayoutReader(schema, schema).Arguments(schema.Sheet.Methods.Single());
        byte[] bytes = new WebArgumentWriter(schema, new WebJson(build.Contract)).Encode(arguments, JsonElement.Parse(json.Replace('\'', '"')), "");
        Assert.Equal(Fit.Yes, arguments.Check(bytes));
        build.Invoke(build.Create(), build.Contract.Methods[0].Tag, bytes);
        return (Convert.ToHexString(bytes), JsonRenderer.RenderForWeb(arguments, bytes)!.ToJsonString().Replace('"', '\''));
    }
}
