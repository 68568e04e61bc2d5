using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

/// <summary>An import drops no row, and takes no other line for one.</summary>
public sealed class SkippedLinesTests : ImportTest
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("key,name\nann,x\nbob,y\nkey,name,note\ncy,z,x", "(?s)Line 1: .* line 4.*Line 2.*Line 3")]
    [InlineData("ann,x\nkey,name,note,number,credit\ncy,z,x,1,1", "Line 1: .* --header-line 2")]
    [InlineData("ann;x\nkey,name,note\ncy,z,x", "Line 1: it looks like a row")]
    [InlineData("key\nann\nkey,name\ncy,z", "Line 1: it looks like a row or a header")]
    [InlineData("ann,,\nkey,name,note\ncy,z,x", "Line 1: it looks like a row")]
    [InlineData("key,name,note\ncy,z,x\nkey,name\nann,x", "Line 3: it repeats the header")]
    [InlineData("key,name\ncy,z\n\"Name\",\"Key\"\nx,ann", "Line 3: it repeats the header")]
    [InlineData("key,name\ncy,z\nKEY,city\nann,Rome", "Line 3: it repeats the header")]
    [InlineData("key,name\ncy,z\n\ufeffann,x", "Line 3, column 1 .* byte-order mark")]
    [InlineData("key,name\n---,----\ncy,z", "Line 2: .* below the header")]
    [InlineData("key,name\ncy,z\nSubtotal,1\nann,x", "Line 3: .* totals")]
    [InlineData("key,name\ncy,z\ntotal,3\n\n", "Line 3: .* totals")]
    [InlineData("\"key\",\"name\"\n\"cy\",\"z\"\n\"Total (1 item)\",\"3\"", "Line 3: .* totals")]
    [InlineData("name,key\nz,1\nSUM:,1", "Line 3: .* totals")]
    [InlineData("key,name\ncy,z\n(2 rows),", "Line 3: .* footer")]
    [InlineData("key,name\ncy,z\n,\nPrinted on Monday,", "Line 4: .* footer")]
    public async Task LineThatCouldBeEither_IsRefused(string text, string pattern)
    {
        await RefusesAsync(pattern, text, Cards);

        Assert.Null(await CardAsync("cy"));
    }

    [Theory]
    [InlineData("key\nann\n(1 row)", "Line 3: .* footer")]
    [InlineData("key\nann\n\n(1 rows affected)", "Line 4: .* footer")]
    [InlineData("ann\nkey\nbob", "Line 1: it looks like a row")]
    public async Task LineAmongKeysAlone_IsRefused(string text, string pattern)
    {
        DikeImportOptions options = Cards with { CheckOnly = true };
        options.Columns["key"] = "name";

        await RefusesAsync(pattern, text, options);
    }

    [Fact]
    public async Task TitleAndEmptyLines_AreNamed()
    {
        List<string> named = [];

        DikeImportResult result = await ImportAsync("Visits, March;\n;\nkey;step\nann;1\n\n;\nbob;2\n", Visits with { OnSkip = named.Add });
        await ImportAsync("\n{\"key\":\"cy\",\"step\":1}", Visits with { OnSkip = named.Add });

        Assert.Equal((2, 4), (result.Applied, result.SkippedLines));
        Assert.Equal(
            [
                "Skipped line 1, above the header: Visits, March;",
                "Skipped line 2, which is empty.",
                "Skipped lines 5 to 6, which are empty.",
                "Skipped line 1, which is empty.",
            ],
            named);
    }

    [Fact]
    public async Task TitleOfASpreadsheet_IsSetApartByAnEmptyRow()
    {
        DikeImportResult result = await ImportAsync("Patrons,,\n,,\nkey,name,note\ncy,z,x", Cards);

        Assert.Equal((1, 2), (result.Applied, result.SkippedLines));
        await RefusesAsync("Line 1: it looks like a row", "ann,x,\n,,\nkey,name,note\nbob,z,x", Cards);
    }

    [Fact]
    public async Task ManyGaps_AreCounted()
    {
        List<string> named = [];

        await ImportAsync("key,step\n" + string.Concat(Enumerable.Repeat("ann,1\n\n", 105)), Visits with { CheckOnly = true, OnSkip = named.Add });

        Assert.Equal((101, "Skipped 5 more empty lines."), (named.Count, named[^1]));
    }

    [Fact]
    public async Task Options_SayWhatIsData()
    {
        List<string> named = [];

        await ImportAsync("Printed,1\nkey,step\nkey,2\ntotal,3", Visits with { HeaderLine = 2, AllRows = true, OnSkip = named.Add });
        await ImportAsync("key,step\ntotal,4\n\"Total\",5");

        Assert.Equal(["Skipped line 1, above the header: Printed,1"], named);
        Assert.Equal(("2 ", "3 4 ", "5 "), (await TrailAsync("key"), await TrailAsync("total"), await TrailAsync("Total")));
        await RefusesAsync("Line 9: there is no column 'key'", "key,step\nann,1", Visits with { HeaderLine = 9 });
    }
}
