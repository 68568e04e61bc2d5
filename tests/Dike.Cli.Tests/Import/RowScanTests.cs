using Dike.Import;

namespace Dike.Cli.Tests.Import;

/// <summary>The searches that each row passes, at the edges of their shortcuts.</summary>
public sealed class RowScanTests
{
    [Theory]
    [InlineData("12345\r\n12345\r12345\n123456", "Line 4: the row has more than 5 characters")]
    [InlineData("\"\n\r\n\"\n\n\"1\n\"\"2", "Line 5: the row has more than 5 characters")]
    public void LongRow_IsNamedByItsFirstLine(string text, string fault) =>
        Assert.Contains(fault, FaultOf(text, characters: 5), StringComparison.Ordinal);

    [Theory]
    [InlineData(RowLimits.Columns - 1, "Line 1: the row has more than 19,999 characters")]
    [InlineData(RowLimits.Columns, "Line 1: the row has more than 20,000 columns")]
    public void RowPastBothLimits_GetsTheFaultThatComesFirst(int characters, string fault) =>
        Assert.Contains(fault, FaultOf(new string(',', 2 * RowLimits.Columns), characters), StringComparison.Ordinal);

    [Fact]
    public void SeparatorsInQuotes_AreNoColumns()
    {
        string commas = new(',', RowLimits.Columns);

        Assert.Contains("Line 3: ", FaultOf($"\"{commas}\"\n{commas[1..]}\n{commas}", characters: 100_000), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("total:5", true)]
    [InlineData("Total,5", true)]
    [InlineData("12 rows", true)]
    [InlineData("page 1/2", true)]
    [InlineData("sub-total", true)]
    [InlineData("total5", false)]
    [InlineData("page1/2", false)]
    public void Footer_HasItsNumberSetApart(string key, bool isFooter) => Assert.Equal(isFooter, RowLabels.IsFooter(key));

    [Theory]
    [InlineData("007", "'007")]
    [InlineData("\u0660\u0667", "'\u0660\u0667")]
    [InlineData("may", "may")]
    public void Protection_KnowsTheDigitsOfAllScripts(string text, string cell) => Assert.Equal(cell, SpreadsheetText.Protect(text, ','));

    private static string FaultOf(string text, int characters)
    {
        using var reader = new StringReader(text);
        var limits = new RowLimits(characters, Values: 100);
        return Assert.Throws<InvalidDataException>(() => limits.Check(reader, 1, new CsvSyntax(','), new ImportFaults(report: null))).Message;
    }
}
