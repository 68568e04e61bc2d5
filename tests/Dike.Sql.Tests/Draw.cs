using System.Collections;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Numerics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Dike.Sql.Tests;

/// <summary>Draws values of any type of <see cref="Everything"/>.</summary>
/// <param name="random">Seeded.</param>
/// <param name="level">From 0 for everyday values to <see cref="Wildest"/>. From 1 on, some values fit only the text form.</param>
internal sealed class Draw(Random random, int level)
{
    public const int Wildest = 3;

    private static readonly string[] Pieces =
        ["a", "'", "\"", "\\", "\0", "\n", "\u001b[2J", "=1+1", "NULL", "é", "😀", "\ufffd", @"\ud800", " longer text"];

    private static readonly string[] Documents = ["null", "1.10", "123456789012345678901234567890", "\"a\\n\"", """{ "a": [1, {}], "a": true }"""];

    public T Any<T>() => (T)Of(typeof(T))!;

    private object? Of(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } inner)
        {
            return random.Next(4) == 0 ? null : Of(inner);
        }

        return !type.IsValueType && type != typeof(Everything) && random.Next(6) == 0 ? null : Scalar(type) ?? Collection(type) ?? Record(type);
    }

    private object? Scalar(Type type) => type.Name switch
    {
        nameof(Boolean) => random.Next(2) == 0,
        nameof(SByte) => Bits<sbyte>(),
        nameof(Byte) => Bits<byte>(),
        nameof(Int16) => Bits<short>(),
        nameof(UInt16) => Bits<ushort>(),
        nameof(Int32) => Bits<int>(),
        nameof(UInt32) => Bits<uint>(),
        nameof(Int64) => Bits<long>(),
        nameof(UInt64) => Bits<ulong>(),
        nameof(Int128) => Bits<Int128>(),
        nameof(UInt128) => Bits<UInt128>() >> (level == 0 ? 1 : 0),
        nameof(BigInteger) => level < Wildest ? (BigInteger)Bits<Int128>() : BigInteger.Pow(Bits<long>(), 5),
        nameof(Half) => Real<Half>(),
        nameof(Single) => Real<float>(),
        nameof(Double) => Real<double>(),
        nameof(Decimal) => Money(),
        nameof(Guid) => MemoryMarshal.Read<Guid>(Bytes(16)),
        nameof(DateTime) => new DateTime(Ticks(), level < 2 ? DateTimeKind.Utc : Pick(DateTimeKind.Utc, DateTimeKind.Unspecified)),
        nameof(DateTimeOffset) => Moment(),
        nameof(DateOnly) => Pick(DateOnly.MinValue, DateOnly.MaxValue, DateOnly.FromDayNumber(random.Next(DateOnly.MaxValue.DayNumber))),
        nameof(TimeOnly) => new TimeOnly(Coarsen(Pick(0, TimeSpan.TicksPerDay - 1, random.NextInt64(TimeSpan.TicksPerDay)))),
        nameof(TimeSpan) => new TimeSpan(Coarsen(Bits<long>() >> Pick(0, 20, 40))),
        nameof(String) => Text(),
        nameof(Char) => level < Wildest ? Pick('a', '\0', '\\', 'é') : Pick('\\', '\ud800', '\udfff'),
        nameof(Uri) => Pick(new Uri("https://example.org/a%20b?c=d"), new Uri("a/b", UriKind.Relative), new Uri("/a", UriKind.Relative)),
        nameof(Version) => new Version(random.Next(), random.Next(3)),
        nameof(JsonElement) => JsonElement.Parse(Pick(Documents) + (level == Wildest ? " " : "")),
        nameof(Size) => level < Wildest ? Pick(Enum.GetValues<Size>()) : (Size)Bits<sbyte>(),
        nameof(Rights) => Pick(Rights.None, Rights.Own | Rights.Read, Rights.Write, (Rights)Bits<ulong>()),
        _ => null,
    };

    private object? Collection(Type type)
    {
        if (type == typeof(int[,]))
        {
            return new[,] { { Bits<int>(), 2, 3 }, { 4, 5, Bits<int>() } };
        }

        if (type == typeof(PriorityQueue<string, int>))
        {
            return new PriorityQueue<string, int>(Items<int>().Select(priority => (Text(), priority)));
        }

        if (type == typeof(ReadOnlyMemory<short>))
        {
            return new ReadOnlyMemory<short>(Items<short>());
        }

        Type[] parts = type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;
        string maker = parts.Length == 1 ? nameof(Sequence) : nameof(Map);
        return typeof(IEnumerable).IsAssignableFrom(type)
            ? typeof(Draw).GetMethod(maker, BindingFlags.NonPublic | BindingFlags.Instance)!.MakeGenericMethod(parts).Invoke(this, [type])
            : null;
    }

    private object Sequence<T>(Type type) => type.Name.Split('`')[0] switch
    {
        nameof(ImmutableArray) => Items<T>().ToImmutableArray(),
        nameof(ImmutableList) => Items<T>().ToImmutableList(),
        nameof(FrozenSet) => Items<T>().ToFrozenSet(),
        _ when type.IsArray || type.IsInterface => Items<T>(),
        _ => Activator.CreateInstance(type, Items<T>().AsEnumerable())!,
    };

    private object Map<TKey, TValue>(Type type)
        where TKey : notnull
    {
        Dictionary<TKey, TValue> pairs = Items<TKey>().Distinct().ToDictionary(key => key, _ => Any<TValue>());
        return type == typeof(ImmutableDictionary<TKey, TValue>) ? pairs.ToImmutableDictionary() : Activator.CreateInstance(type, pairs)!;
    }

    private object Record(Type type)
    {
        Type chosen = Pick([.. typeof(Draw).Assembly.GetTypes().Where(one => one.BaseType == type).Append(type).Where(one => !one.IsAbstract)]);
        ConstructorInfo constructor = chosen.GetConstructors().Single();
        return constructor.Invoke([.. constructor.GetParameters().Select(parameter => Of(parameter.ParameterType))]);
    }

    private T[] Items<T>() => [.. Enumerable.Range(0, random.Next(4)).Select(_ => Any<T>())];

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    private byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    private T Bits<T>()
        where T : unmanaged, IBinaryInteger<T>, IMinMaxValue<T> => Pick(T.MinValue, T.MaxValue, T.Zero, Raw<T>(), Raw<T>());

    private T Real<T>()
        where T : unmanaged, IFloatingPointIeee754<T> => Pick(T.NaN, T.NegativeInfinity, T.NegativeZero, T.Zero, T.Epsilon, Raw<T>(), Raw<T>());

    private T Raw<T>()
        where T : unmanaged => MemoryMarshal.Read<T>(Bytes(16));

    private decimal Money() => level switch
    {
        0 => new decimal(random.Next(), 0, 0, random.Next(2) == 0, (byte)random.Next(5)),
        1 => new decimal(Bits<int>(), Bits<int>(), Bits<int>(), random.Next(2) == 0, (byte)Pick(19, 28)),
        2 => Pick(decimal.MaxValue, decimal.MinValue, 1.0000000000000000000000000000m, 0.000000001m),
        _ => Pick(decimal.MaxValue, 1e-28m, new decimal(Bits<int>(), Bits<int>(), Bits<int>(), random.Next(2) == 0, (byte)random.Next(29))),
    };

    private long Coarsen(long ticks) => level == 0 ? ticks - (ticks % TimeSpan.TicksPerMicrosecond) : ticks;

    private long Ticks()
    {
        long recent = random.NextInt64(new DateTime(1700, 1, 1).Ticks, new DateTime(2200, 1, 1).Ticks);
        long any = random.NextInt64(DateTime.MaxValue.Ticks);
        return Coarsen(level switch
        {
            1 => recent,
            2 => Pick(recent, recent, 0, DateTime.MaxValue.Ticks),
            _ => Pick(any, any, 0, DateTime.MaxValue.Ticks),
        });
    }

    private DateTimeOffset Moment()
    {
        var utc = new DateTimeOffset(Ticks(), TimeSpan.Zero);
        return level < 2 || utc.Year is 1 or 9999 ? utc : utc.ToOffset(TimeSpan.FromMinutes(random.Next(-840, 841)));
    }

    private string Text() => string.Concat(random.GetItems(Pieces, random.Next(5))) + (level == Wildest ? Pick("", "\ud83d", "\udc00x") : "");
}
