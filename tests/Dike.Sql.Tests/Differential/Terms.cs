using System.Numerics;

namespace Dike.Sql.Tests.Differential;

/// <summary>An expression in the SQL of both databases, and in C#.</summary>
internal sealed record Term(string Sql, Func<Sample, object?> Compute)
{
    public object? Of(Sample row) => Compute(row);
}

/// <summary>Expressions in families whose members can meet each other.</summary>
internal static class Terms
{
    public static readonly Term[] Money =
    [
        .. Members("Price", "Fee", "Rebate", "Fortune", "U32"),
        Is("price * 0.85", row => row.Price * 0.85m),
        Is("price * fee", row => row.Price * row.Fee),
        Is("price * u8", row => row.Price * row.U8),
        Is("price - rebate + i32", row => row.Price - row.Rebate + row.I32),
        Is("fees[1]", row => row.Fees is [var first, ..] ? first : null),
        Is("(charge).amount", row => row.Charge.Amount),
        Is("tariff['High']", row => row.Tariff.TryGetValue(Grade.High, out decimal price) ? price : null),
        new("round(price / 7, 4)", row => Values.Divide((BigInteger)Values.Of(row.Price)!, 7 * Values.One)),
        new("round(fee / price, 4)", row => Values.Divide((BigInteger)Values.Of(row.Fee)!, (BigInteger)Values.Of(row.Price)!)),
    ];

    public static readonly Term[][] Families =
    [
        Money,
        Money,
        [
            .. Members("I8", "U8", "I16", "U16", "I32", "U32", "I64", "U64", "I128", "U128", "Big"),
            Is("-u32", row => -row.U32),
            Is("u8 * 24 - u16", row => (row.U8 * 24) - row.U16),
            Is("i32 * u32", row => row.I32 * row.U32),
            Is("i64 - u64", row => (Int128)row.I64 - row.U64),
            Is("i32 % 7", row => row.I32 % 7),
            Is("octet_length(bytes)", row => row.Bytes.Length),
            Is("(doc ->> 'n')::bigint", row => row.Doc.GetProperty("n").GetInt32()),
        ],
        [
            .. Members("Level", "Raised"),
            Is("levels[2]", row => row.Levels is [_, var second] ? second : null),
            Is("(charge).level", row => row.Charge.Level),
        ],
        [.. Members("Clock", "Start", "Finish", "Far"), Is("start + interval '25 hours'", row => row.Start.AddHours(25))],
        [InZone("start", row => row.Start, "Europe/Berlin"), InZone("clock", row => (DateTimeOffset)Values.Of(row.Clock)!, "Asia/Tokyo")],
        [
            .. Members("Born"),
            new("(finish at time zone 'America/New_York')::date", row => DateOnly.FromDateTime(Local(row.Finish, "America/New_York"))),
            Is("start::date + u8::int", row => DateOnly.FromDateTime(row.Start.UtcDateTime).AddDays(row.U8)),
        ],
        [.. Members("Took"), new("finish - start", row => (DateTimeOffset)Values.Of(row.Finish)! - (DateTimeOffset)Values.Of(row.Start)!)],
        Members("Title", "Letter", "Link"),
        Members("F16", "F32"),
        Members("F64"),
        Members("Opens"),
        Members("Tag"),
        Members("Rights"),
        Members("Build"),
        [.. Members("Flag"), Is("'High' = any(levels)", row => row.Levels.Contains(Grade.High))],
    ];

    public static Term[] Members(params string[] names) => Array.ConvertAll(names, name => Is(name, typeof(Sample).GetProperty(name)!.GetValue));

    private static Term Is(string sql, Func<Sample, object?> compute) => new($"({sql})", row => Values.Of(compute(row)));

    private static Term InZone(string sql, Func<Sample, DateTimeOffset> moment, string zone) =>
        new($"({sql} at time zone '{zone}')", row => Local(moment(row), zone));

    private static DateTime Local(DateTimeOffset moment, string zone) =>
        TimeZoneInfo.ConvertTimeBySystemTimeZoneId((DateTimeOffset)Values.Of(moment)!, zone).DateTime;
}
