using System.Text;
using Dike.Import;
using Dike.Testing;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

/// <summary>Any bytes give rows or a refusal, and the readers allocate in proportion to them.</summary>
public sealed class ImportFuzzTests : ImportTest
{
    private const int FixedBytes = 4 << 20;
    private const int BytesPerByte = 4000;

    private static readonly RowLimits Limits = RowLimits.Of(commandBytes: 8 << 20, heapBytes: 192 << 20);

    private static readonly string[] Values =
    [
        "", "t", "-1", "1.234,50", "1e-30", "-$1,234.50", "99999999999999999999999999999", "2025-01-31", "25 Mar 1990 9:30 PM", "01/31/25",
        "2025-01-31 09:30:00+00", "0001-01-01 00:00:00+00:53:28", "9999-12-31 23:59", "-1 days +02:30:00.5", "free_trial", @"\x6869", "aGk=", @"\N",
        "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11", "{red,\"dark \\\"blue\",NULL}", "{{1.5,2},{3,4}}", "{t,f}", "[1,null]", "{\"value\":[{}]}", "null",
        "{\"{}\"}", "$escaped:a\\r\\x01", "x00000000(ë)", "23:59:59", "total",
        "1,250", "01/02/2025 9:30 UTC+1", "20250131", "(15)", "Page 1 of 2", "Exported:",
    ];

    private static readonly string[] Pieces =
    [
        "\"", ",", ";", "\t", "|", "\n", "\r", "\r\n", "\\", "{", "}", "[", "]", ":", " ", "'", "0", "9", "-", ".", "e", "\0", "\ufeff", "\uffff",
        "😀", "\\ud800", "key", "$key", "$key:", "$row", "$error", "$check", "NULL", "{},", "\"\",",
    ];

    private static readonly string[] Columns = [.. typeof(SubscriberRow).GetProperties().Select(one => one.Name), "$row", "$error", "$check"];

    private ImportTarget _target = null!;

    private DikeImportOptions Rows => Visits with { Ring = "Subscriber", Command = "Load" };

    public override async ValueTask InitializeAsync()
    {
        Cluster = await DikeTestCluster.StartAsync<Subscriber>();
        _target = await ImportTarget.FindAsync(Cluster.Client, Rows, Token);
    }

    [SlowFact]
    public void DamagedFile_GivesRowsOrARefusal()
    {
        int seeds = Tier.Pick(quick: 1500, full: 60_000);
        int accepted = 0;
        for (int seed = 0; seed < seeds; seed++)
        {
            var random = new Random(seed);
            DikeImportOptions options = OptionsOf(random);
            byte[] file = Damage(random, FileOf(random, options.Format));
            long before = GC.GetAllocatedBytesForCurrentThread();

            Exception? error = Record.Exception(() => accepted += Math.Sign(Read(file, options, Limits)));

            long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.True(error is null or InvalidDataException, $"Seed {seed}: {error}");
            Assert.True(allocated < FixedBytes + ((long)BytesPerByte * file.Length), $"Seed {seed}: {allocated} bytes for {file.Length}.");
        }

        Assert.InRange(accepted, seeds / 50, seeds / 2);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("key,tags\na,\"{", "x,", "x}\"")]
    [InlineData("key;grid\na;{", "{1},", "{}}")]
    [InlineData("key,fullName\na,\"", "1 \"\"\n", "\"")]
    [InlineData("key,photo\na,\\x", "00", "")]
    [InlineData("key,settings\na,", "[", "")]
    [InlineData("key,code", ",x", "\na,b")]
    [InlineData("key,visits\n", "a,x\n\n", "")]
    [InlineData("", "title\n", "key\na")]
    [InlineData("key;born;credit\n", "a;01/02/2025;1,250\n", "b;31/01/2025;1,5")]
    [InlineData("[", "{\"key\":\"a\"},", "]")]
    [InlineData("{\"key\":\"a\",\"counts\":[", "0,", "0]}")]
    [InlineData("{\"key\":\"a\"", ",\"x\":0", "}")]
    [InlineData("", "{\"key\":\"a\"}\n{\"code\":\"\",\"key\":\"a\"}\n", "")]
    public void LongerFile_AllocatesInProportion(string start, string part, string end)
    {
        Allocated(10);

        Assert.InRange(Allocated(16_000), 0, 5 * Allocated(4_000));

        long Allocated(int count)
        {
            byte[] file = Encoding.UTF8.GetBytes(start + string.Concat(Enumerable.Repeat(part, count)) + end);
            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(Record.Exception(() => Read(file, Rows, Limits)) is null or InvalidDataException);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("key,code\r\na,b\r\nc,", "x", "Line 3: the row has more than 50,000 characters")]
    [InlineData("Title\nkey,code\na,\"b\nc\"\nd,\"", "x\n", "Line 5: the row has more than 50,000 characters.* quote")]
    [InlineData("{\"key\":\"a\"}\n{\"code\":\"", "x", "Line 2: the row has more than 50,000 characters")]
    [InlineData("[{\"key\":\"a\"},\n{\"code\":\"", "x", "Line 2: the row has more than 50,000 characters")]
    public void RowPastTheLimit_IsRefusedUnread(string start, string part, string pattern)
    {
        byte[] file = Encoding.UTF8.GetBytes(start + string.Concat(Enumerable.Repeat(part, 2 * FixedBytes)));
        long before = GC.GetAllocatedBytesForCurrentThread();

        Exception error = Assert.Throws<InvalidDataException>(() => Read(file, Rows, new RowLimits(50_000, 100)));

        Assert.Matches(pattern, error.Message);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, FixedBytes);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("key,code\na", ",", 20_000, "", "Line 2: .* 20,000 columns")]
    [InlineData("key;counts\na;{", "1,", 100, "1}", "Line 2, column 2 .* 100 values")]
    [InlineData("key;counts\na;[", "1,", 100, "1]", "Line 2, column 2 .* 100 values")]
    [InlineData("{\"key\":\"a\",\"counts\":[", "1,", 100, "1]}", "Line 1: .* 100 values")]
    [InlineData("key,credit\na,", "1", 20_000, "", "Line 2, column 2 .* too long")]
    public void TooManyParts_AreRefused(string start, string part, int count, string end, string pattern)
    {
        byte[] file = Encoding.UTF8.GetBytes(start + string.Concat(Enumerable.Repeat(part, count)) + end);

        Assert.Matches(pattern, Assert.Throws<InvalidDataException>(() => Read(file, Rows, new RowLimits(50_000, 100))).Message);
    }

    private static T Any<T>(Random random, params T[] all) => all[random.Next(all.Length)];

    private static string FileOf(Random random, DikeImportFormat format)
    {
        string[] names = [Any(random, "key", "key", "$key", "$key:key"), .. random.GetItems(Columns, random.Next(3)).Distinct()];
        string[][] rows = [.. Enumerable.Range(0, random.Next(1, 3)).Select(_ => names.Select(_ => Mix(random, Any(random, Values))).ToArray())];
        if (format == DikeImportFormat.PostgresText)
        {
            return string.Concat(rows.Prepend(names).Select(row => string.Join('\t', row.Select(PostgresText.Escape)) + "\n"));
        }

        if (format == DikeImportFormat.Detect && random.Next(2) == 0)
        {
            IEnumerable<string> objects = rows.Select(row => $"{{{string.Join(',', names.Zip(row, Member))}}}");
            return random.Next(3) == 0 ? $"[{string.Join(',', objects)}]" : string.Join('\n', objects);
        }

        char separator = Any(random, [.. CsvSyntax.Separators]);
        string end = format == DikeImportFormat.Postgres ? "\r\n" : "";
        return string.Join("\r\n", rows.Prepend(names).Select(row => string.Join(separator, row.Select(SpreadsheetText.QuoteIfNeeded)))) + end;

        string Member(string name, string value) =>
            $"\"{name}\":{(random.Next(3) == 0 ? value : System.Text.Json.JsonSerializer.Serialize(value))}";
    }

    /// <summary>Replaces parts of the text with pieces of syntax, some of them many times over.</summary>
    private static string Mix(Random random, string text)
    {
        while (random.Next(4) == 0)
        {
            int at = random.Next(text.Length + 1);
            string inserted = string.Concat(Enumerable.Repeat(Any(random, Pieces), Any(random, 0, 1, 1, 1, 1, 2, 70, 3000)));
            text = text[..at] + inserted + text[Math.Min(text.Length, at + random.Next(3))..];
        }

        return text;
    }

    private static byte[] Damage(Random random, string text)
    {
        byte[] bytes = (random.Next(10) == 0 ? Encoding.Unicode : Encoding.UTF8).GetBytes(Mix(random, text));
        if (random.Next(10) == 0)
        {
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
        }

        return random.Next(10) == 0 ? bytes[..random.Next(bytes.Length)] : bytes;
    }

    private DikeImportOptions OptionsOf(Random random) => Rows with
    {
        Format = random.Next(2) == 0 ? DikeImportFormat.Detect : Any(random, Enum.GetValues<DikeImportFormat>()),
        Null = Any(random, null, null, "", "NULL"),
        HeaderLine = Any<int?>(random, null, null, null, null, 1, 2),
        Encoding = Any(random, null, Encoding.Latin1),
        DecimalSeparator = Any<char?>(random, null, '.', ','),
        TimeZone = Any(random, null, TimeZoneInfo.CreateCustomTimeZone("West", TimeSpan.FromHours(-5), "", "")),
    };

    /// <summary>Also writes each row as a rejected one, and returns their number.</summary>
    private int Read(byte[] file, DikeImportOptions options, RowLimits limits)
    {
        var source = new ImportSource(new MemoryStream(file), _target, options, limits);
        return source.Read(Token).Count(one => (source.RejectsHeader + source.Rejected(one.Row.Text, "line 1", "no")).Length > 0);
    }
}
