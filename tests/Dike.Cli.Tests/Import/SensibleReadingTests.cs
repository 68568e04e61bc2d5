using System.Text;
using Dike.Testing;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

/// <summary>A file with one sensible reading needs no option. In the files, " / " is a line end, and the command precedes the colon.</summary>
public sealed class SensibleReadingTests : ImportTest
{
    private readonly List<string> _said = [];

    public override async ValueTask InitializeAsync() => Cluster = await DikeTestCluster.StartAsync<Payee>(nodes: 1);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Book: key,day / ann,03/02/2025 / bob,31/01/2025", "2025-02-03|2025-01-31", "Read 'day' with the day first, because line 3")]
    [InlineData("Book: key;day / ann;31.01.2025 / bob;03.02.2025", "2025-01-31|2025-02-03", "the day first")]
    [InlineData("Book: key,day / ann,1/31/2025 / bob,3/2/2025", "2025-01-31|2025-03-02", "the month first")]
    [InlineData("Book: {'key':'ann','day':'03/02/2025'} / {'key':'bob','day':'31/01/2025'}", "2025-02-03|2025-01-31", "the day first")]
    [InlineData("Book: key,day / ann,20250131 / bob,2025-02-03T00:00:00.000Z", "2025-01-31|2025-02-03", "^$")]
    [InlineData("Book: {'key':'ann','day':20250131} / {'key':'bob','day':'Monday, February 3, 2025'}", "2025-01-31|2025-02-03", "^$")]
    [InlineData("Meet: key,time / ann,2025-01-31 09:30:00 UTC / bob,2025-01-31T00:00 GMT+1", "2025-01-31 09:30 +00:00|2025-01-31 00:00 +01:00", "^$")]
    [InlineData("Meet: key;time / ann;1/2/2025 0:00 UTC / bob;13/2/2025 9:30 PM -0530", "2025-02-01 00:00 +00:00|2025-02-13 21:30 -05:30", "day")]
    [InlineData("Meet: key;time / ann;Fri, 31 Jan 2025 09:30:00 GMT / bob;20250131T103000Z", "2025-01-31 09:30 +00:00|2025-01-31 10:30 +00:00", "^$")]
    [InlineData("Tip: key,money / ann,'1,250' / bob,'2,100.50'", "1250|2100.50", "Read 'money' with a decimal point.* line 3 has '2,100.50'")]
    [InlineData("Tip: key,money / ann,1.250 / bob,'2.100,50'", "1250|2100.50", "a decimal comma")]
    [InlineData("Tip: key;money / ann;1,250 / bob;0,5", "1.250|0.5", "a decimal comma")]
    [InlineData("Tip: {'key':'ann','money':'1.250'} / {'key':'bob','money':'2,5'} / {'key':'cy','money':1.125}", "1250|2.5|1.125", "comma")]
    [InlineData("Tip: key,money / ann,1.250 / bob,7", "1.250|7", "^$")]
    [InlineData("Tip: key,money / ann,(1.5) / bob,2.5- / cy,'12,34,567'", "-1.5|-2.5|1234567", "^$")]
    [InlineData("Pay: key,amount / ann,'1,500' / bob,'1,200,000'", "1500|1200000", "a decimal point")]
    [InlineData("Pay: key,amount / ann,'2,000' / bob,'1,500'", "2000|1500", "line 3 has '1,500'")]
    [InlineData("Tip: key,money / ann,'$1,250' / bob,-$2.50 / cy,($3)", "1250|-2.50|-3", "without the sign")]
    [InlineData("Tip: key;money / ann;1.250 € / bob;2,50 €", "1250|2.50", "without the sign €")]
    [InlineData("Bill: Who,What,,, / key,day,money,, / ,,EUR,, / ann,2025-01-31,3.5,,", "2025-01-31 3.5", "(?s)line 1, above.*line 3.* units")]
    [InlineData("Pay: ```csv / key,amount / ann,15 / ```", "15", "(?s)line 1, above.*line 4")]
    [InlineData("Flag: key,flag / ann,Y / bob,n / cy,WAHR", "yes|no|yes", "^$")]
    [InlineData("Pay: Deposits, March 2025 /  / key,amount / ann,15", "15", "Skipped line 1, above the header: Deposits, March")]
    [InlineData("Pay: Exported:,2025-03-31 /  / key,amount / ann,15", "15", "Skipped line 1, above")]
    [InlineData("Pay: # Exported: today, by Eve / Branch,North /  / key,amount / ann,15", "15", "(?s)line 1, above.*line 2, above")]
    [InlineData("Bill: key,day,money / ann,2025-01-31,3.5 / Total,,3.5", "2025-01-31 3.5", "Skipped line 3, which is no valid row .* totals")]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / ,35", "15|20", "Skipped line 4, .* sum")]
    [InlineData("Pay: key,amount / ann,15 / Page 1 of 2, / key,amount / bob,20 / Page 2 of 2", "15|20", "(?s)line 3.*line 4.*line 6")]
    [InlineData("Pay: key,amount / ---,--- / ann,15 / (1 row) /  / Exported:,2025-03-31 / All figures in euros", "15", "(?s)line 4.*line 6.*line 7")]
    [InlineData("Pay: key,amount,Remarks / ann,15,checked", "15", "^Left out the column 'Remarks'")]
    [InlineData("Pay: ,key,amount / 0,ann,15 / 1,bob,20", "15|20", "^Left out column 1 without a header[^\n]*$")]
    [InlineData("Pay: [{'key':'ann','amount':15,'remarks':'}\\''}, / { /  'key':'bob', /  'amount':20 / }]", "15|20", "Left out the column")]
    [InlineData("Pay: { /  'key':'ann','amount':15 / } / { /  'key':'bob','amount':20 / }", "15|20", "^$")]
    [InlineData("Pay: key,amount / ann,10 / bob,20 / cy,30", "10|20|30", "^$")]
    [InlineData("Pay: key,amount / ann,1 / bob,4 / ann,5", "15|4", "^$")]
    public async Task OneReading_IsImported_AndNamed(string file, string values, string said)
    {
        (string text, DikeImportOptions options) = Parse(file);

        DikeImportResult result = await ImportAsync(text, options);

        Assert.Equal(values, await SeenAsync());
        Assert.Matches(said, string.Join('\n', _said));
        Assert.Equal(result.Rows, (await ImportAsync(text, options)).DoneEarlier);
        Assert.Equal(values.Split('|').Length, await Cluster.Client.PayeePartitions().CountAsync(Token));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / All customers,35", "Line 4: .* totals, because it has the sum of the rows above")]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / company,35 /  / Page 1 of 1", "Line 4: .* sum")]
    [InlineData("Pay: key,amount / ann,10 / bob,20 / everyone,30", "Line 4: .* sum")]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / North,35 / cy,1 / di,3 / South,4 / ed,9", "(?s)2 faults.*Line 4: .* sum.*Line 7: .* sum")]
    [InlineData("Pay: key,amount / Overall,35 / bob,20 / ann,15", "Line 2: .* sum of the rows below")]
    [InlineData("Tip: key;money / ann;1.000,10 / bob;0,2 / Beide;1.000,30", "Line 4: .* sum")]
    [InlineData("Pay: [{'key':'ann','amount':15},{'amount':'20','key':'bob'},{'key':'Total','amount':35}]", "Line 1, object 3: .* sum")]
    [InlineData("Tip: key,money / ann,1.5 / Page 1 of 1,", "Line 3: it looks like a page footer")]
    [InlineData("Tip: key,money / ann,1.5 / 'Printed Mar 31, 2025', / bob,2", "Line 3: it looks like a footer")]
    [InlineData("Tip: key,money / ann,1.5 / Acme Trading Ltd,", "Line 3: it looks like a footer")]
    [InlineData("Tip: key,money / ann,1.5 / Total,'1,250'", "Line 3: it looks like a row of totals")]
    [InlineData("Bill: key,day,money / ann,2025-01-31,15 / bob,2025-02-01,20 / Total Energies,,500", "Line 4, column 2 .* empty")]
    [InlineData("Pay: key,amount / ann,10 / bob,20 / Average,15 / Count,2", "(?s)Line 4: .* totals.*Line 5: .* totals")]
    [InlineData("Pay: key,amount / ann,15 / Bob Lee,", "Line 3, column 2 .* empty")]
    [InlineData("Pay: key,amount / ann,15 / Suma,2O", "Line 3, column 2")]
    [InlineData("Pay: bob,2O / key,amount / ann,15", "Line 1: it looks like a row")]
    [InlineData("Pay: bob;20 /  / key,amount / ann,15", "Line 1: it looks like a row")]
    [InlineData("Book: key,day / ann,01/02/2025 / bob,03/02/2025", "no other cell of its column settles it. Give --dates")]
    [InlineData("Book: key,day / ann,31/01/2025 / bob,01/31/2025 / cy,03/02/2025", "Line 4.* line 2 has '31/01/2025' and line 3 has '01/31/2025'")]
    [InlineData("Tip: key,money / ann,1.5 / bob,'2,5'", "Line 3.* line 2 has '1.5' and line 3 has '2,5'")]
    [InlineData("Tip: key,money / ann,$1.5 / bob,€2", "Line 3.* another currency")]
    [InlineData("Pay: key,amount / ann,$15", "Line 2.* may count cents")]
    [InlineData("Pay: key,amount / ann,1.500", "--decimal")]
    [InlineData("Pay: key,amount,Amount (EUR) / ann,15,14", "column 3 .* resembles 'amount'")]
    [InlineData("Pay: key,amount,amuont / ann,15,14", "column 3 .* resembles 'amount'")]
    [InlineData("Tip: key,Remarks / ann,15", "column 2 .* may be meant for 'money'")]
    [InlineData("Tip: key,money / c1,10.33 / c2,20.17 / c3,5.12 / All customers,35.63", "Line 5: .* sum")]
    [InlineData("Tip: key,money / ann,10.40 / bob,20.40 / cy,30.40 / Acme Ltd,61", "Line 5: .* sum")]
    [InlineData("Tip: key,money / ann,10.33 / bob,20.17 / cy,5.12 / Overall,36", "Line 5: .* sum")]
    [InlineData("Tip: key,money / ann,10.33 / bob,20.17 / cy,5.12 / company,35.61", "Line 5: .* sum")]
    [InlineData("Tip: key,money / ann,10.33 / bob,20.17 / North,30.51 / cy,5.12", "Line 4: .* sum")]
    [InlineData("Tip: key,money / Overall,30.51 / ann,10.33 / bob,20.17", "Line 2: .* sum of the rows below")]
    [InlineData("Tip: [{'key':'ann','money':10.33},{'key':'bob','money':20.17},{'key':'Total','money':30.51}]", "object 3: .* sum")]
    [InlineData(
        "Pay: key,amount / 1001,15 / 1002,20 / Page,1 / key,amount / 1003,7 / Page,2",
        "(?s)2 faults.*Line 4: .* page number.*Line 7: .* page")]
    [InlineData("Pay: key,amount / Smith,15 / Page,1 / key,amount / Jones,7 / Page,2", "(?s)2 faults.*Line 3: .* page number.*Line 6: .* page")]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / cy,7 / Rows,3 / Page,1", "(?s)Line 5: .* number of rows.*Line 6: .* page number")]
    [InlineData("Note: key,text / 1001,Ann / 1002,Bob / Page,1 of 2", "Line 4: .* page number")]
    [InlineData("Note: key,text / 1001,Ann / 1002,Bob / Acme Ltd,Page 1 of 2", "Line 4: .* page number")]
    [InlineData("Note: key,text / 1001,Ann / 1002,Bob / 01/03/2025 14:02,1/2", "Line 4: .* page number")]
    [InlineData("Note: key,text / Ann Lee,a / Bob Ray,b / Acme Ltd,Page 1", "Line 4: .* page number")]
    [InlineData("Note: key,text / ann,a / 1/2, / bob,b / 2/2,", "(?s)Line 3: .* page number.*Line 5: .* page number")]
    [InlineData("Pay: key,amount / 1001,15 / 1002,20 / 1003,7 / TRAILER,3", "Line 5: .* number of rows")]
    [InlineData("Pay: key,amount / 1001,15 / 1002,20 / 1003,7 / T,3", "Line 5: .* number of rows")]
    [InlineData("Pay: key,amount / 1001,15 / 1002,20 / 1003,7 / Overall,99", "Line 5: .* unlike")]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / cy,7 / EOF,0", "Line 5: .* unlike")]
    [InlineData("Pay: key,amount / 0,5 / 1,5 / 2,5 / 3,5 / 4,5 / 5,5 / 6,5 / 7,5 / 8,5 / 9,5 / Acme,1", "Line 12: .* unlike")]
    [InlineData("Note: key,text / 1001,Ann / 1002,Bob / Acme Ltd,Internal / key,text / 1003,Cy", "Line 4: .* unlike")]
    [InlineData("Pay: key,amount / 1001,15 / 1002,20 / 1003,7 / Bob Lee,2O", "Line 5, column 2")]
    [InlineData("Note: | key | text | / |---|---| / ann | a |", "Line 3, column 1: it has no header")]
    public async Task TwoReadings_NameTheCause(string file, string pattern)
    {
        (string text, DikeImportOptions options) = Parse(file);

        await RefusesAsync(pattern, text, options);

        Assert.Equal("", await SeenAsync());
    }

    [Theory]
    [InlineData("Pay: | key | amount | / |---|--:| / | ann | 15 | / | bob | 20 |", "15|20", "^Skipped line 2, which is a rule[^\n]*$")]
    [InlineData("Note: | key | text | / | :-- | --- | / | ann | a b  | / | bob | c    |", "a b|c", "^Skipped line 2, which is a rule[^\n]*$")]
    [InlineData(
        "Pay: +--+--+ / | key | amount | / +--+--+ / | ann |  15 | / +--+--+ / 1 row in set (0.00 sec)",
        "15",
        "^(Skipped line [1356],.*\n?){4}$")]
    [InlineData(
        "Tip: +--+--+ / |key |money| / +==+==+ / |ann |  1.5| / +--+--+ / |bob |    2| / +--+--+",
        "1.5|2",
        "^(Skipped line [1357],.*\n?){4}$")]
    [InlineData(
        "Pay: key,amount / ann,15 / Page,1 of 2 / key,amount / bob,20 / Acme Ltd,Page 2 of 2",
        "15|20",
        "(?s)line 3.*page number.*line 6.*page number")]
    [InlineData("Bill: key,day,money / ann,2025-01-31,3.5 / Rows,1", "2025-01-31 3.5", "line 3.* number of rows")]
    public Task RulesAndClearFooters_AreSkipped_AndNamed(string file, string values, string said) =>
        OneReading_IsImported_AndNamed(file, values, said);

    [Theory]
    [InlineData("Pay: key,amount / Smith,15 / Jones,20 / Page,1", 3)]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / cy,7 / Page,30", 4)]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / cy,7 / dee,3", 4)]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / cy,7 / Dee Lee,3", 4)]
    [InlineData("Pay: key,amount / ann,15 / bob,20 / cy,7 / Dee Lee,43", 4)]
    [InlineData("Pay: key,amount / 1001,15 / 1002,20 / 1003,7 / A-17,3", 4)]
    [InlineData("Pay: key,amount / 1001,15 / 1002,20 / 1003,7 / guest,9", 4)]
    [InlineData("Pay: key,amount / 1001,15 / 1002,20 / 1003,7 / 1004,42", 4)]
    [InlineData("Pay: key,amount / 1001,15 / 1002,20 / 1003,7 / 'TRAILER',3", 4)]
    [InlineData("Pay: key,amount / 1001,15 / guest,20 / A-17,7 / Acme Ltd,3", 4)]
    [InlineData("Tip: key,money / c1,10.33 / c2,20.17 / c3,5.12 / c4,35.63", 4)]
    [InlineData("Tip: key,money / ann,9.99 / bob,9.99 / cy,19.99", 3)]
    [InlineData("Note: key,text / intro,Page 1 / Last words,Page 9", 2)]
    [InlineData("Note: key,text / bolt,M8 / Pipe,1/2", 2)]
    [InlineData("Note: key,text / start,a / end,b", 2)]
    public async Task RowWithOneSignOfAFooter_IsData(string file, int rows)
    {
        (string text, DikeImportOptions options) = Parse(file);

        DikeImportResult result = await ImportAsync(text, options);

        Assert.Equal((rows, 0), (result.Applied, result.SkippedLines));
    }

    [Theory]
    [InlineData("2025-10-26 01:30", null)]
    [InlineData("2025-03-30 01:30", null)]
    [InlineData("2025-10-26 00:30", "2025-10-26 00:30 +01:00")]
    [InlineData("2025-10-26 02:30", "2025-10-26 02:30 +00:00")]
    [InlineData("2025-03-30 02:30", "2025-03-30 02:30 +01:00")]
    public async Task TimeInDublin_GetsItsOffset_UnlessTheClocksRepeatOrSkipIt(string time, string? expected)
    {
        (string text, DikeImportOptions options) = Parse($"Meet: key,time / ann,{time}");
        options = options with { TimeZone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Dublin") };

        await (expected is null ? RefusesAsync("repeat or skip", text, options) : ImportAsync(text, options));

        Assert.Equal(expected ?? "", await SeenAsync());
    }

    [Theory]
    [InlineData("Bill: key,day,money / ann,03/02/2025,1.250 / bob,31/01/2025,'2.100,50'")]
    [InlineData("Bill: [{'key':'ann','day': / '03/02/2025','money':'1.250'},{'key':'bob','day':'31/01/2025','money':'2.100,50'}]")]
    public async Task RejectedRow_KeepsTheReadingThatOtherRowsSettled(string file)
    {
        (string text, DikeImportOptions options) = Parse(file);
        await Cluster.Client.Payee("ann").BlockAsync(true, Token);
        for (int round = 0; round < 2; round++)
        {
            using var rejects = new MemoryStream();
            Assert.Equal(1, (await ImportAsync(text, options with { Rejects = rejects })).Rejected);
            text = Encoding.UTF8.GetString(rejects.ToArray());
        }

        await Cluster.Client.Payee("ann").BlockAsync(false, Token);
        await ImportAsync(text, options);

        Assert.Equal("2025-02-03 1250|2025-01-31 2100.50", await SeenAsync());
    }

    [SlowFact]
    public async Task ClueAtTheEndOfALongFile_SettlesEveryRow_AndARerunWithTheOptionFindsItsJournal()
    {
        const int Rows = 1500;
        string rows = string.Concat(Enumerable.Range(0, Rows).Select(index => $"k{index},03/02/2025 / "));
        (string text, DikeImportOptions options) = Parse($"Book: key,day / {rows}ann,31/01/2025 / Page 1 of 1");
        using var interrupt = new CancellationTokenSource();
        DikeImportOptions interrupted = options with { Progress = new Interrupter(interrupt) };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => DikeImport.RunAsync(Cluster.Client, new MemoryStream(Encoding.UTF8.GetBytes(text)), interrupted, interrupt.Token));
        DikeImportResult result = await ImportAsync(text, options with { DayFirst = true });

        Assert.Equal((Rows + 1, 1), (result.Applied, result.SkippedLines));
        Assert.InRange(result.DoneEarlier, 1, Rows - 1);
        Assert.Equal("2025-02-03", await Cluster.Client.Payee("k0").SeenAsync(Token));
        Assert.Equal("2025-02-03", await Cluster.Client.Payee($"k{Rows - 1}").SeenAsync(Token));
    }

    private (string Text, DikeImportOptions Options) Parse(string file)
    {
        string[] parts = file.Split(": ", 2);
        string text = parts[1].Replace(" / ", "\n", StringComparison.Ordinal).Replace('\'', '"');
        return (text, Visits with { Ring = "Payee", Command = parts[0], OnSkip = _said.Add });
    }

    private async Task<string> SeenAsync()
    {
        string[] keys = ["ann", "bob", "cy"];
        return string.Join('|', await Task.WhenAll(keys.Select(key => Cluster.Client.Payee(key).SeenAsync(Token)))).TrimEnd('|');
    }

    private sealed class Interrupter(CancellationTokenSource source) : IProgress<DikeImportResult>
    {
        public void Report(DikeImportResult value) => source.Cancel();
    }
}
