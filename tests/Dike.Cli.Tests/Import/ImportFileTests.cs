using System.Text;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

public sealed class ImportFileTests : ImportTest
{
    private static readonly PatronCard Zoe = new("Zoë", Credit: 1234.5m, Born: new(1990, 3, 25), IsActive: true);

    [Fact]
    public async Task InternalCommand_IsNotOffered()
    {
        DikeException error = await Assert.ThrowsAsync<DikeConfigurationException>(() => ImportAsync("key\na", Visits with { Command = "Unblock" }));

        Assert.DoesNotContain("Unblock", error.Message.Split("Its commands")[1], StringComparison.Ordinal);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("key,name,credit,born,isActive\n007,Zoë,1234.5,1990-03-25,true")]
    [InlineData("Our key patrons\r\n;;;;;\r\nKEY;Name;Credit;BORN;Is Active;\r\n\r\n007;Zoë;1.234,50;25.03.1990;TRUE;\r\n;;;;;\r\n")]
    [InlineData("name\tkey\tcredit\tborn\tis_active\rZoë\t007\t1,234.50\t3/25/1990 12:00 AM\t1\r")]
    [InlineData("sep=|\n\"key\"|name|note|credit|born|is-active\n\"007\"|\"Zoë\"|\"\"|1 234,5|25 Mar 1990|yes\n")]
    [InlineData("key, name, credit, born, isActive\n007, \"Zoë\", 1234.5, 1990/03/25, true")]
    [InlineData("""{"Key":"007","name":"Zoë","note":null,"number":0.0,"credit":1234.5,"born":"1990-03-25","isActive":true}""")]
    [InlineData("""{"key":"007","name":"Zoë","credit":1234.5,"born":"1990-03-25","isActive":1,"day":"SUNDAY"}""")]
    [InlineData("""{"key":"007","card":{"name":"Zoë","credit":"1234.5","born":"1990-03-25","isActive":true}}""")]
    public async Task SavedFile_GivesTheSameValuesInEveryEncoding(string text)
    {
        await ImportAsync(text, Cards);

        Assert.Equal(Zoe, await CardAsync("007"));
        foreach (Encoding encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32, Encoding.Latin1 })
        {
            byte[] bytes = [.. encoding.Preamble, .. encoding.GetBytes(text)];
            Assert.Equal(1, (await ImportAsync(bytes, Cards with { Encoding = Encoding.Latin1 })).DoneEarlier);
        }

        Exception error = await Assert.ThrowsAsync<InvalidDataException>(() => ImportAsync(Encoding.Latin1.GetBytes(text), Cards));
        Assert.Matches(@"Line \d, .*--encoding", error.Message);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Title\nkey,name,number,day\na,\"x\ny\",1,Monday\n\nb,x,one,Noday", @"2 faults.\nLine 6, column 4 \(day\).*\nLine 6, column 3")]
    [InlineData("key,name,born\na,x,01/02/1990", "--dates")]
    [InlineData("key,name,born\na,x,01/31/25", "year of '01/31/25' has two digits")]
    [InlineData("key,name,seen\na,x,31-Jan-25 9:30", "year .* two digits")]
    [InlineData("key,name,born\na,x,infinity", "expected DateOnly")]
    [InlineData("key,name,credit\na,x,1e-30", "'1e-30' has more decimal places")]
    [InlineData("key,name,credit\na,x,0.123456789012345678901234567891", "more decimal places")]
    [InlineData("key,name,score\na,x,1e-400", "more decimal places")]
    [InlineData("""{"key":"a","card":{"name":"x","credit":1e-30}}""", "credit: expected Decimal")]
    [InlineData("""{"key":"a","name":"x","isActive":2}""", "expected Boolean")]
    [InlineData("key,name,note\na,x,NULL", "Line 2, column 3 .* --null 'NULL'")]
    [InlineData("key,name\n\\N,x", "Line 2, column 1 .* --null")]
    [InlineData("key\tname\tnote\na\tx\\ny\t\\N", "(?s)column 2.*--format postgres-text.*column 3")]
    [InlineData("key,name,tags\na,x,\"{red,{blue}}\"", "array with a value at character 6")]
    [InlineData("key,\"name\na,x\nb,y\"", "Line 1: the header must be one line")]
    [InlineData("key;name;credit\na;x;1.234", "--decimal")]
    [InlineData("key,name,credit\na,x,\"1,234\"", "--decimal")]
    [InlineData("key,name,number\na,x,1.000", "--decimal")]
    [InlineData("key,name,credit\na,x,1.23457E+17", "rounded")]
    [InlineData("key,name\n1.23457E+17,x", "rounded")]
    [InlineData("key,name,seen\na,x,2025-01-01 10:00", "--time-zone")]
    [InlineData("key,name,credit\na,x,1,5", "Line 2, column 4: it has no header")]
    [InlineData("key,name,note\na,x", "Line 2, column 3 .* ends")]
    [InlineData("key,name\na,\"x\nb,y", "Line 2, column 2 .* quote")]
    [InlineData("key,name\na,5\" nail\nb,6\" nail", "Line 2, column 2 .* quote")]
    [InlineData("key,name\na,x\nkey,name", "Line 3: it repeats")]
    [InlineData("a,x\nkey,name\nz,y", "Line 1: it looks like a row")]
    [InlineData("key,name\na,x\n,y\nb ,z", "(?s)Line 3.*empty.*Line 4.*space")]
    [InlineData("id,name,NAME,nte\na,x,y,z", "(?s)--key.*column 3.*column 4")]
    [InlineData("key,name,number\na,x,1\nTotal,,1", "Line 3: .* totals")]
    [InlineData("key,note\na,x", "'name' is missing")]
    [InlineData("{\"key\":\"a\",\"name\":\"x\"}\n{\"key\":\"b\",\"name\":null}\n{\"key\":", "(?s)Line 2, column 2.*null.*Line 3, byte")]
    [InlineData("[{\"key\":\"a\",\"name\":\"x\"},{\"key\":\"b\",\"note\":\"\"}]", "Line 1, object 2: the column 'name' is missing")]
    [InlineData("[\n{\"key\":\"a\",\"name\":\"x\"},\n", "Line 3: .* cut off")]
    [InlineData("[{\"key\":\"a\",\"name\":\"x\"},7]", "expected a JSON object for each row")]
    public async Task Fault_IsNamed_AndNothingIsSent(string text, string pattern)
    {
        await RefusesAsync(pattern, text, Cards);

        Assert.Null(await CardAsync("a"));
    }

    [Fact]
    public async Task NullWord_IsNullWithoutQuotes_AndMakesAnEmptyCellAString()
    {
        await ImportAsync("key,name,note,born\na,x,NULL,NULL\nb,x,\"NULL\",\nc,x,,", Cards with { Null = "NULL" });
        await ImportAsync("key\tname\tnote\nd\tNULL\tC:\\temp", Cards with { Null = "", Format = DikeImportFormat.Csv });

        Assert.Equal(new PatronCard("x"), await CardAsync("a"));
        Assert.Equal(new PatronCard("x", "NULL"), await CardAsync("b"));
        Assert.Equal(new PatronCard("x", ""), await CardAsync("c"));
        Assert.Equal(new PatronCard("NULL", @"C:\temp"), await CardAsync("d"));
        await RefusesAsync("column 2 .* must not be null", "key,name\ne,NULL", Cards with { Null = "NULL" });
        await RefusesAsync("postgres-text", "key,name\ne,a\\nb", Cards with { Null = @"\N" });
    }

    [Fact]
    public async Task Options_SettleAmbiguities()
    {
        DikeImportOptions options = Cards with { KeyColumn = "id", DayFirst = true, DecimalSeparator = ',', TimeZone = TimeZoneInfo.Utc };
        options.Columns["full name"] = "name";
        options.Columns["remark"] = null;

        await ImportAsync("ID;Full Name;Remark;credit;seen\na;'t Hooft;NULL;1.234;01/02/2025 9:30", options);

        Assert.Equal(new PatronCard("'t Hooft", Credit: 1234, Seen: new(2025, 2, 1, 9, 30, 0, TimeSpan.Zero)), await CardAsync("a"));
    }
}
