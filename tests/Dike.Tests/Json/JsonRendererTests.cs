using System.Text;
using Dike.Json;
using Dike.Migration;

namespace Dike.Tests.Json;

/// <summary>The tests of <c>dike call</c> compare every form of type with generated code.</summary>
public sealed class JsonRendererTests
{
    private const string Types = """
        M state _count | 1 | Byte
        M state _item | 2 | {Item}
        M state _later | 3 | Byte = initial
        # M initial _later | 05
        M type {Item} | class
        M member {Item}.Old | 1 | Byte
        M member {Item}.New | 2 | Byte = initial
        M member {Item}.Unknown | 3 | Byte = initial
        # M initial {Item}.New | 09
        M type {Packed} | packable
        M type {Box} | class
        M member {Box}.A | 1 | Byte
        M member {Box}.B | 2 | {Packed}
        M member {Box}.C | 3 | Byte = initial
        """;

    [Theory]
    [InlineData("{Item}", "0107", """{"Old":7,"New":9}""")]
    [InlineData("{Item}", "ff", null)]
    [InlineData("{Packed}", "0102", "\"AQI=\"")]
    [InlineData("{Box}", "02070102", """{"A":7,"B":"AQI="}""")]
    [InlineData("{Box}", "0307010203", """{"A":7,"$rest":"AQID"}""")]
    [InlineData("tuple<{Box}, Byte>", "02070102", "\"AgcBAg==\"")]
    [InlineData("map<Byte, {Item}>", "0100000004020708", """{"4":{"Old":7,"New":8}}""")]
    [InlineData("Int32", "0102", "\"AQI=\"")]
    [InlineData("Byte", "0102", "\"AQI=\"")]
    [InlineData("list<Int32>", "ffffff7f", "\"////fw==\"")]
    public void Result_HasDefaults_AndBase64WhereItWouldBeAGuess(string type, string bytes, string? json)
    {
        var schema = MachineSchema.Parse($"{Types}\nM query Get | 00000001 | () | {type}", "M");
        Layout layout = new LayoutReader(schema, schema).Result(schema.Sheet.Methods.Single());

        Assert.Equal(json, JsonRenderer.Render(layout, Convert.FromHexString(bytes))?.ToJsonString());
    }

    [Theory]
    [InlineData("{Dike.EffectResult}")]
    [InlineData("{Dike.EffectResult<string>}")]
    public void EffectResult_ShowsItsPropertiesInPlaceOfTheStoredMarks(string type)
    {
        var schema = MachineSchema.Parse($"M type {type} | struct\nM member {type}.Error | 1 | String\nM query Get | 00000001 | () | {type}", "M");
        Layout layout = new LayoutReader(schema, schema).Result(schema.Sheet.Methods.Single());
        byte[] error = Encoding.UTF8.GetBytes(EffectErrors.ToStored("No", mayHaveHappened: false, "a%b")!);
        byte[] bytes = [(byte)error.Length, 0, 0, 0, .. error];

        Assert.Equal("""{"Error":"No","Code":"a%b","MayHaveHappened":false}""", JsonRenderer.Render(layout, bytes)!.ToJsonString());
        Assert.Equal("""{"error":"No"}""", JsonRenderer.RenderForWeb(layout, bytes)!.ToJsonString());
    }

    [Fact]
    public void State_IsAnObjectOfItsFields()
    {
        var schema = MachineSchema.Parse(Types, "M");

        Assert.Equal(
            """{"_count":3,"_item":null,"_later":5}""", JsonRenderer.Render(new LayoutReader(schema, schema).State(), [3, 255])!.ToJsonString());
    }

    [Theory]
    [InlineData("list<Int16>", "03000000010002", """[1,"!"]""")]
    [InlineData("tuple<String, Byte>", "0900000041", """["A!","!"]""")]
    [InlineData("list<Byte>", "090000000102", "\"AQI=!\"")]
    [InlineData("map<Byte, {Item}>", "09000000040207", """{"4":{"Old":7,"New":"!"}}""")]
    [InlineData("map<Byte, Byte>", "090000000402", """{"4":2,"!":"!"}""")]
    [InlineData("{Box}", "02070102", """{"A":7,"B":"AQI=!"}""")]
    [InlineData(null, "03ff", """{"_count":3,"_item":null,"_later":"!"}""")]
    public void CutValue_MarksAllThatIsMissing(string? type, string bytes, string json)
    {
        var schema = MachineSchema.Parse($"{Types}\nM query Get | 00000001 | () | {type ?? "Byte"}", "M");
        var reader = new LayoutReader(schema, schema);
        Layout layout = type is null ? reader.State() : reader.Result(schema.Sheet.Methods.Single());

        Assert.Equal(
            json.Replace("!", JsonRenderer.CutMark, StringComparison.Ordinal),
            JsonRenderer.Render(layout, Convert.FromHexString(bytes), isCut: true)?.ToJsonString());
    }
}
