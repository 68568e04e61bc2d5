using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Tests.Contracts;

/// <summary>The results of logged commands depend on these verdicts, so they must stay as released.</summary>
public sealed class ArgumentCheckTests
{
    private const string Types = """
        M type {Empty} | struct
        M type {NoCases} | union
        M type {Item} | class
        M member {Item}.Old | 1 | Byte
        M member {Item}.New | 2 | Byte = initial
        """;

    [Theory]
    [InlineData("a: {Empty}; b: String", "ffffffff", "Unknown")]
    [InlineData("a: {NoCases}", "ff", "Unknown")]
    [InlineData("a: nullable<Byte>", "0207", "No")]
    [InlineData("a: {Item}", "00", "No")]
    [InlineData("a: {Item}", "0107", "Yes")]
    [InlineData("a: {Item}", "ff", "No")]
    [InlineData("a: list<{Item}>", "01000000ff", "Yes")]
    public void CornerCase_KeepsItsVerdict(string parameters, string bytes, string verdict)
    {
        ContractSheet sheet = new ContractSet($"M command Put | 01 | ({parameters}) | void\n{Types}").Sheets.Single();

        Assert.Equal(Enum.Parse<Fit>(verdict), LayoutReader.For(sheet).Arguments(sheet.Methods.Single()).Check(Convert.FromHexString(bytes)));
    }
}
