using System.Globalization;
using System.Text;
using System.Text.Json;
using Dike.Import;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

public sealed class CsvRejectsTests : ImportTest
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private static readonly PatronCard[] Fragile =
    [
        new("=1+1", "+4930", 1234567890123456789, 1.50m, new(2025, 1, 2), IsActive: true, Tags: ["a,b"]),
        new("'t Zoë", "", -3),
        new("a\r\nb\t\\n\u0001", "$escaped:x"),
        new(" 1/2 ", "NULL"),
        new("a|b;c\"", null),
    ];

    private static readonly string[] Keys = ["007", "1e5", "=A1", " x", "Total"];

    private DikeImportOptions Renewals => Visits with { Command = "Renew", KeyColumn = "id" };

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("utf-8", "utf-8")]
    [InlineData("latin1", "utf-8")]
    [InlineData("latin1", "latin1")]
    [InlineData("utf-16", "utf-16")]
    public async Task Rows_SurviveASpreadsheet_AndTheSameOptions(string source, string saved)
    {
        DikeImportOptions options = Renewals with { Encoding = Encoding.GetEncoding(source), Null = "NULL", HeaderLine = 2 };
        string text = "Printed,today\nid,name,note,number,credit,born,isActive,tags\n" + string.Concat(Keys.Zip(Fragile, Line));
        string first = await RejectAsync(options.Encoding.GetBytes(text), options, Keys);
        string second = await RejectAsync(Encoding.GetEncoding(saved).GetBytes(Resave(first)), options, Keys);
        await BlockAsync(Keys, isBlocked: false);

        await ImportAsync(Encoding.GetEncoding(saved).GetBytes(Resave(second)), options);

        PatronCard?[] cards = await Task.WhenAll(Keys.Select(CardAsync));
        Assert.Equal(JsonSerializer.Serialize(Fragile), JsonSerializer.Serialize(cards));

        static string Line(string key, PatronCard card)
        {
            string? tags = card.Tags is null ? null : JsonSerializer.Serialize(card.Tags);
            IFormattable[] numbers = [card.Number, card.Credit];
            string?[] cells =
            [
                key, card.Name, card.Note, .. numbers.Select(one => one.ToString(null, Invariant)),
                card.Born?.ToString("O", Invariant), $"{card.IsActive}", tags,
            ];
            return string.Join(',', cells.Select(cell => cell is null ? "NULL" : CsvSyntax.Quote(cell))) + "\n";
        }
    }

    [Fact]
    public async Task LostCharacters_AreRefused()
    {
        string rejects = Resave(await RejectAsync("id,name\nann,Łódź\nbob,Zoë"u8.ToArray(), Renewals, ["ann", "bob"]));
        DikeImportOptions latin = Renewals with { Encoding = Encoding.Latin1 };

        Exception error = await Assert.ThrowsAsync<InvalidDataException>(() => ImportAsync(Encoding.Latin1.GetBytes(rejects), latin));

        Assert.Matches(@"1 fault.\nLine 2, column 3 \(\$check\).*UTF-8", error.Message);
    }

    [Fact]
    public async Task DeletedColumns_LeaveTheCellsProtected()
    {
        string rejects = await RejectAsync("id|name\n007|\"=1|1\""u8.ToArray(), Renewals, ["007"]);
        await BlockAsync(["007"], isBlocked: false);
        IEnumerable<string> lines = rejects.TrimEnd().Split("\r\n").Select(line => line.Split('|', 4)[3]);

        await ImportAsync(string.Join('\n', lines), Renewals with { Id = "again" });

        Assert.Equal(new PatronCard("=1|1"), await CardAsync("007"));
    }

    [Theory]
    [InlineData("{\"id\":\"ann\",\"name\":\"Zoë\\n\"}", DikeImportFormat.Detect)]
    [InlineData("id\tname\tnote\nann\tZoë\\n\t\\N\n", DikeImportFormat.PostgresText)]
    [InlineData("id,name,note\nann,\"Zoë\n\",\n", DikeImportFormat.Postgres)]
    public async Task OtherFormat_IsReadWithTheSameOptions(string text, DikeImportFormat format)
    {
        DikeImportOptions options = Renewals with { Encoding = Encoding.Latin1, Format = format };
        string rejects = await RejectAsync(Encoding.Latin1.GetBytes(text), options, ["ann"]);
        await BlockAsync(["ann"], isBlocked: false);

        await ImportAsync(rejects, options);

        Assert.Equal(new PatronCard("Zoë\n"), await CardAsync("ann"));
    }

    [Fact]
    public async Task FileOfRelease04_KeepsItsApostrophes()
    {
        const string Header = "\ufeff\"$row\",\"$error\",id,name\r\n";

        await ImportAsync(Header + "\"line 2 of 828350a544bd10f4\",\"import 828350a544bd10f4: no\",total,'t Hooft\r\n", Renewals);

        Assert.Equal(new PatronCard("'t Hooft"), await CardAsync("total"));
    }

    /// <summary>Runs formulas, reformats numbers, dates and line ends, and drops the byte-order mark and needless quotes.</summary>
    private static string Resave(string csv)
    {
        var syntax = new CsvSyntax(',');
        return string.Concat(csv.TrimStart('\ufeff').Split("\r\n")[..^1].Select(row => string.Join(',', syntax.Split(row).Select(Cell)) + "\n"));

        static string Cell(string raw)
        {
            string text = raw.StartsWith('"') ? raw[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal) : raw;
            text = text switch
            {
                _ when double.TryParse(text, Invariant, out double number) => number.ToString("G11", Invariant),
                _ when DateTime.TryParse(text, Invariant, out DateTime date) => date.ToString("M/d/yy", Invariant),
                ['=' or '+' or '-' or '@', ..] => "#NAME?",
                _ => string.Concat(text.Where(one => !char.IsControl(one))),
            };
            return text.AsSpan().ContainsAny('"', ',') ? CsvSyntax.Quote(text) : text;
        }
    }

    private Task BlockAsync(string[] keys, bool isBlocked) =>
        Task.WhenAll(keys.Select(key => Cluster.Client.Patron(key).LoadAsync(null, "", isBlocked, Token)));

    private async Task<string> RejectAsync(byte[] source, DikeImportOptions options, string[] keys)
    {
        using var rejects = new MemoryStream();
        await BlockAsync(keys, isBlocked: true);
        Assert.Equal(keys.Length, (await ImportAsync(source, options with { Rejects = rejects })).Rejected);
        return Encoding.UTF8.GetString(rejects.ToArray());
    }
}
