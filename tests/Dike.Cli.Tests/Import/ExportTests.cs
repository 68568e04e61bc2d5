using System.Text.Json;
using Dike.Cli.Export;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

public sealed class ExportTests : ImportTest
{
    private static readonly string[] Guarded =
    [
        "=1+1", "+49 30", "-x", "@a", " =1", "007", "1.2E+15", "12345678901234567890", "1/2", "MARCH1", "5 pm", "TRUE", "'", "'a", "$5",
        "3. Mai", "12 Dez", "1 août 2026", "WAHR", "$escaped:a",
    ];

    /// <summary>A spreadsheet that assumes the other separator would find a formula inside each.</summary>
    private static readonly string[] Split = ["\t=1", "tea;=1+1;jam", "a,=1+1,b", "one\r\n=1+1\ntwo", "a\\;, \"@b", "Total;;-x", "a;\0\uff1d1"];

    private static readonly string[] Others =
        ["A100", "martin1", "12 Main St", "a,b;c", "\"", "a\r\nb\nc\rd", "null", "a ", "a\e[2J\u2028\0", "😀", "$key"];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false, null)]
    [InlineData(false, '.')]
    [InlineData(true, null)]
    [InlineData(true, '.')]
    [InlineData(true, ',')]
    public async Task Export_ImportsToEqualValues(bool isQuery, char? csvDecimal)
    {
        var cards = Guarded.Concat(Split).Concat(Others).ToDictionary(text => text, text => new PatronCard(text, text, Tags: [text]));
        cards["Grand total"] = new("NULL", @"\N");
        cards["empty"] = new("", "", long.MinValue, decimal.MaxValue, DateOnly.MinValue, Score: -1.5e300, Tags: []);
        cards["none"] = new(new string('x', 1_200_000), null, -5, 1.230m, null, Cluster.Now.ToOffset(new(2, 0, 0)), true, 0.1, DayOfWeek.Friday);
        await Task.WhenAll(cards.Select(one => Cluster.Client.Patron(one.Key).RegisterAsync(one.Value, Token)));
        using var output = new StringWriter();
        var terminal = new Terminal(output, TextWriter.Null, isOutputSeen: false, isErrorSeen: false);
        var job = new ExportJob(terminal, "patron", null, csvDecimal is null ? null : new CsvCells(csvDecimal == ','), Token);

        await (isQuery ? job.QueryAsync(Cluster.Client, "card", [], skipsRejected: false) : job.StatesAsync(Cluster.Client));
        await ReplaceClusterAsync();
        await ImportAsync($"{output}", Cards with { Command = isQuery ? "Register" : "Load", DecimalSeparator = csvDecimal == ',' ? ',' : null });

        foreach ((string key, PatronCard card) in cards)
        {
            Assert.Equal(JsonSerializer.Serialize(card), JsonSerializer.Serialize(await CardAsync(key)));
        }
    }

    [Fact]
    public async Task RejectingQuery_NamesTheKeyAndTheOption()
    {
        await Cluster.Client.Patron("ann").RegisterAsync(new("Ann", null), Token);
        var job = new ExportJob(new(TextWriter.Null, TextWriter.Null, isOutputSeen: false, isErrorSeen: false), "patron", null, null, Token);

        var error = await Assert.ThrowsAsync<InvalidDataException>(() => job.QueryAsync(Cluster.Client, "proof", [], skipsRejected: false));

        Assert.Matches("no-proof.*'ann'.*--skip-rejected", error.Message);
    }

    [Fact]
    public async Task StalledReader_DoesNotHoldUpAnInterrupt()
    {
        await Cluster.Client.Patron("ann").RegisterAsync(new("Ann", null), Token);
        using var interrupt = new CancellationTokenSource();
        using var output = new StalledWriter(interrupt);
        var terminal = new Terminal(output, TextWriter.Null, isOutputSeen: false, isErrorSeen: false);
        var job = new ExportJob(terminal, "patron", null, null, interrupt.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => job.QueryAsync(Cluster.Client, "card", [], skipsRejected: false));

        Assert.False(output.HasReturned);
    }

    [Fact]
    public void Csv_ProtectsOnlyWhatASpreadsheetWouldChange()
    {
        Assert.All(Guarded, text => Assert.Equal("'" + text, new CsvCells(false).OfText(text).Trim('"')));
        Assert.All(Others, text => Assert.DoesNotContain('\'', new CsvCells(false).OfText(text)));
    }

    [Theory]
    [InlineData(false, ';')]
    [InlineData(true, ',')]
    public void Csv_HasNoFormula_WhereTheOtherSeparatorSplitsIt(bool hasDecimalComma, char assumed)
    {
        var cells = new CsvCells(hasDecimalComma);
        IEnumerable<string> lines = Split.Concat(Guarded).Select(text => $"{cells.OfKey(text)}{cells.Separator}{cells.OfText(text)}");

        IEnumerable<string> pieces = lines.SelectMany(line => line.Split([assumed, '\t', '\r', '\n']));

        Assert.All(pieces, piece => Assert.DoesNotMatch("^[\"\\s\\x00]*[-=+@\uff1d]", piece));
    }

    [Fact]
    public async Task Csv_ProtectsAKeyThatCouldBeTotals()
    {
        await ImportAsync("$key,step\n" + new CsvCells(hasDecimalComma: false).Row("total", []).TrimEnd() + ",1");

        Assert.Equal("1 ", await TrailAsync("total"));
        await RefusesAsync("totals", "$key,step\nann,1\ntotal,1");
    }

    [SlowFact]
    public async Task Backup_NeedsNoCluster_AndADamagedOneLeavesNoFile()
    {
        using var cli = new RecordedCommandLine();
        using var backup = new MemoryStream();
        await ImportAsync("key,step\nann,1");
        await DikeBackup.CreateAsync(Cluster.Client, backup, null, Token);
        await File.WriteAllBytesAsync(cli.PathOf("good"), backup.ToArray(), Token);
        await File.WriteAllBytesAsync(cli.PathOf("cut"), backup.ToArray()[..^5], Token);

        Assert.Equal(0, await cli.RunAsync("export", "patron", "--backup", cli.PathOf("good")));
        Assert.Equal(1, await cli.RunAsync("export", "Patron", "--backup", cli.PathOf("cut"), "-o", cli.PathOf("out.csv")));
        Assert.Equal(2, await cli.RunAsync("export", "Patron", "--backup", cli.PathOf("good"), "-o", cli.PathOf("good")));

        JsonElement expected = JsonElement.Parse("""{"key":"ann","card":null,"trail":"1 ","isBlocked":false}""");
        Assert.True(JsonElement.DeepEquals(expected, JsonElement.Parse(cli.Output)), cli.Output);
        Assert.Equal(2, Directory.GetFiles(cli.Directory).Length);
    }

    /// <summary>Has the export interrupted at its first write, which then blocks until the writer is disposed.</summary>
    private sealed class StalledWriter(CancellationTokenSource interrupt) : StringWriter
    {
        private readonly TaskCompletionSource _disposed = new();

        public bool HasReturned { get; private set; }

        public override void Write(string? value)
        {
            _ = interrupt.CancelAsync();
            _disposed.Task.Wait(TimeSpan.FromMinutes(1));
            HasReturned = true;
        }

        protected override void Dispose(bool disposing)
        {
            _disposed.TrySetResult();
            base.Dispose(disposing);
        }
    }
}
