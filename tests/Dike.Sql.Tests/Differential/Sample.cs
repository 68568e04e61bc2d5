using System.Numerics;
using System.Text.Json;

namespace Dike.Sql.Tests.Differential;

internal enum Grade
{
    Low,
    Normal,
    High,
    Urgent,
}

internal sealed record Charge(decimal Amount, Grade Level);

/// <summary>A row with each scalar type, and with money and enums inside a list, a struct and a map.</summary>
internal sealed record Sample(
    int Id, bool Flag, sbyte I8, byte U8, short I16, ushort U16, int I32, uint U32, long I64, ulong U64, Int128 I128, UInt128 U128, BigInteger Big,
    Half F16, float F32, double F64, decimal Price, decimal Fee, decimal? Rebate, decimal Fortune, Grade Level, Grade? Raised, Rights Rights,
    Version Build, string? Title, char Letter, Uri Link, Guid Tag, DateTime Clock, DateTimeOffset Start, DateTimeOffset Finish, DateTimeOffset Far,
    DateOnly Born, TimeOnly Opens, TimeSpan Took, byte[] Bytes, JsonElement Doc, List<decimal> Fees, List<Grade> Levels, Charge Charge,
    Dictionary<Grade, decimal> Tariff)
{
    private static readonly string?[] Titles = [null, "", "a", "B", "a b", "it's", "é", "😀", "Z"];

    /// <summary>Few values for each member, so that joins and groups meet equal ones.</summary>
    public static Sample Of(int id, Random random)
    {
        var day = new DateTimeOffset(2026, 3, 28, 22, 0, 0, TimeSpan.Zero);
        return new Sample(
            id, Pick(true, false), Whole<sbyte>(), Whole<byte>(), Whole<short>(), Whole<ushort>(), Whole<int>(), Whole<uint>(), Whole<long>(),
            Whole<ulong>(), Whole<Int128>(), Whole<UInt128>() / 2, Whole<Int128>(), Pick(Half.MinValue, Half.Epsilon, (Half)0.1),
            Pick(float.MaxValue, 0.1f, -1f), Pick(double.NegativeInfinity, double.Epsilon, 0.1, 1e300), Price(),
            Pick(0.35m, 0.4m, 0.000000001m, new decimal(random.Next(1, 999_999), 0, 0, false, 6)), Pick<decimal?>(null, 0.40m, Price()),
            Pick(9_999_999_999_999_999_999.999999999m, -9_999_999_999_999_999_999.999999999m, 1.0000000000000000000000000000m, 19),
            AnyLevel(), Pick<Grade?>(null, AnyLevel()), Pick(Rights.None, Rights.Own, Rights.Write, Rights.Read | Rights.Write, (Rights)8),
            Pick<Version>(new(1, 9), new(1, 10), new(1, 10, 0), new(int.MaxValue, 0, int.MaxValue, int.MaxValue)), Pick(Titles),
            Pick('a', 'B', 'é'), new Uri(Pick("a", "Z/b"), UriKind.Relative),
            new Guid(Pick(0, -1, int.MaxValue), Pick<short>(1, -256), 0, new byte[8]),
            DateTime.SpecifyKind(Moment().UtcDateTime, Pick(DateTimeKind.Utc, DateTimeKind.Unspecified)), Moment(), Moment(),
            Pick(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, DateTimeOffset.UnixEpoch.AddTicks(-3), Moment()),
            Pick(DateOnly.MinValue, DateOnly.MaxValue, new(2026, 3, 29)), Pick(TimeOnly.MinValue, TimeOnly.MaxValue, new(9, 30)),
            Pick(TimeSpan.MinValue, TimeSpan.MaxValue, new(30_000_007), TimeSpan.FromHours(-25), TimeSpan.FromDays(31), TimeSpan.FromMinutes(90)),
            new byte[random.Next(3)], JsonElement.Parse($$"""{"n": {{random.Next(3)}} }"""), Several(Price), Several(AnyLevel),
            new(Price(), AnyLevel()), Several(AnyLevel).Distinct().ToDictionary(level => level, _ => Price()));

        T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

        T Whole<T>()
            where T : IBinaryInteger<T>, IMinMaxValue<T> => Pick(T.MinValue, T.MaxValue, T.One, T.CreateTruncating(random.Next(20)));

        decimal Price() => Pick(19, 5.00m, new decimal(random.Next(1, 99_999_999), 0, 0, random.Next(4) == 0, (byte)random.Next(2, 5)));

        Grade AnyLevel() => Pick(Enum.GetValues<Grade>());

        List<T> Several<T>(Func<T> draw) => [.. Enumerable.Range(0, random.Next(3)).Select(_ => draw())];

        // Berlin's clocks change during these hours.
        DateTimeOffset Moment() => day.AddMinutes(90 * random.Next(4)).AddDays(Pick(0, 0, -9_000, 210)).AddTicks(Pick(0, 7, 10, 9_999_999))
            .ToOffset(TimeSpan.FromMinutes(Pick(0, 60, 345, -840)));
    }
}

[StateMachine]
internal sealed partial class Sampled
{
    private Sample? _sample;

    [Command]
    public void Set(Sample sample) => _sample = sample;
}
