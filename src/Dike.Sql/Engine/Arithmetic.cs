using System.Globalization;
using System.Numerics;

namespace Dike.Sql.Engine;

internal readonly record struct DecimalType(int Width, int Scale)
{
    public const int MaxWidth = 38;

    public override string ToString() => FormattableString.Invariant($"DECIMAL({Width},{Scale})");
}

/// <summary>Corrects DuckDB's arithmetic, which divides decimals as doubles, and drops places to fit two types into 38 digits.</summary>
internal sealed class Arithmetic
{
    /// <summary>What a string or a double becomes in a cast without digits. Its width is unusual, so that other casts stay DuckDB's.</summary>
    public static readonly DecimalType Text = new(37, 18);

    /// <summary>The same for <c>try_cast</c>.</summary>
    public static readonly DecimalType TriedText = new(36, 18);

    private static readonly DecimalType Operand = new(38, 18);

    /// <summary>It has as many places as PostgreSQL gives to 10 / 3.0, and can still be multiplied.</summary>
    private static readonly DecimalType Quotient = new(38, 16);

    private static readonly BigInteger[] PowersOfTen = [.. Enumerable.Range(0, 39).Select(exponent => BigInteger.Pow(10, exponent))];

    private readonly OwnFunctions _functions;
    private readonly HashSet<(DecimalType From, DecimalType To)> _replaced = [];
    private volatile HashSet<(DecimalType From, DecimalType To)> _exact = [];
    private bool _hasTextCasts;

    public Arithmetic(OwnFunctions functions)
    {
        _functions = functions;
        functions.AddOperator($"{Operand}", "/", $"{Operand}", $"{Quotient}", Divide);

        // DuckDB adds only an INTEGER to a date, and no column has that type.
        functions.AddOperator("DATE", "+", "BIGINT", "DATE", (inputs, output, row) => AddDays(inputs, output, row, sign: 1));
        functions.AddOperator("DATE", "-", "BIGINT", "DATE", (inputs, output, row) => AddDays(inputs, output, row, sign: -1));
    }

    /// <summary>From now on, exactly these casts fail for a value that they would round.</summary>
    public void KeepExact(HashSet<(DecimalType From, DecimalType To)> casts)
    {
        _exact = casts;
        foreach ((DecimalType from, DecimalType to) in casts.Where(_replaced.Add))
        {
            _functions.AddCast($"{from}", $"{to}", (inputs, output, row) => Set(output, row, to, Narrow(Get(inputs[0], row, from), from, to)));
        }
    }

    /// <summary>A string keeps all its digits or fails. A double keeps 15 and a float 6, as in PostgreSQL.</summary>
    public void AddTextCasts()
    {
        if (_hasTextCasts)
        {
            return;
        }

        _hasTextCasts = true;
        foreach (DecimalType to in new[] { Text, TriedText })
        {
            Add("VARCHAR", to, (values, row) => values.GetText(row));
            Add("JSON", to, (values, row) => values.GetText(row) is not "null" and var json ? json.Trim('"') : null);
            Add("DOUBLE", to, (values, row) => values.Get<double>(row).ToString("G15", CultureInfo.InvariantCulture));
            Add("FLOAT", to, (values, row) => values.Get<float>(row).ToString("G6", CultureInfo.InvariantCulture));
        }

        void Add(string from, DecimalType to, Func<ValueVector, int, string?> read) => _functions.AddCast(
            from, $"{to}", (inputs, output, row) => SetParsed(output, row, to, read(inputs[0], row), mayRound: from is "DOUBLE" or "FLOAT"));
    }

    private static void SetParsed(ValueVector output, int row, DecimalType type, string? text, bool mayRound)
    {
        if (text is not null && DecimalText.Parse(text) is { } number)
        {
            if (number.Scale > type.Scale && !mayRound)
            {
                throw new SqlException($"{text} would lose places as a {type}. To round it, give the cast its digits, as in decimal(28, 9).");
            }

            Set(output, row, type, Rounded(number.Digits * PowersOfTen[type.Scale], BigInteger.Pow(10, number.Scale)));
        }
        else if (text is null || type == TriedText)
        {
            output.SetNull(row);
        }
        else
        {
            throw new SqlException($"'{text}' is no number. Use try_cast to get a null instead.");
        }
    }

    private static void AddDays(ValueVector[] inputs, ValueVector output, int row, int sign) =>
        output.Set(row, checked((int)(inputs[0].Get<int>(row) + (sign * inputs[1].Get<long>(row)))));

    private static void Divide(ValueVector[] inputs, ValueVector output, int row)
    {
        BigInteger divisor = Get(inputs[1], row, Operand);
        if (divisor.IsZero)
        {
            throw new SqlException("Division by zero. Divide by nullif(divisor, 0) to get a null instead.");
        }

        Set(output, row, Quotient, Rounded(Get(inputs[0], row, Operand) * PowersOfTen[Quotient.Scale], divisor));
    }

    /// <summary>A half goes away from zero, as in SQL's casts.</summary>
    private static BigInteger Rounded(BigInteger dividend, BigInteger divisor)
    {
        (BigInteger quotient, BigInteger rest) = BigInteger.DivRem(dividend, divisor);
        return BigInteger.Abs(rest) * 2 < BigInteger.Abs(divisor) ? quotient : quotient + (dividend.Sign * divisor.Sign);
    }

    private static int SizeOf(DecimalType type) => type.Width switch
    {
        <= 4 => sizeof(short),
        <= 9 => sizeof(int),
        <= 18 => sizeof(long),
        _ => 2 * sizeof(long),
    };

    private static BigInteger Get(ValueVector values, int row, DecimalType type) => new(values.Slot(row, SizeOf(type)));

    private static void Set(ValueVector values, int row, DecimalType type, BigInteger digits)
    {
        if (BigInteger.Abs(digits) >= PowersOfTen[type.Width])
        {
            throw new SqlException($"Overflow of {type}: the result is too large for it.");
        }

        Span<byte> slot = values.Slot(row, SizeOf(type));
        slot.Fill(digits.Sign < 0 ? byte.MaxValue : byte.MinValue);
        _ = digits.TryWriteBytes(slot, out _);
    }

    private BigInteger Narrow(BigInteger digits, DecimalType from, DecimalType to)
    {
        BigInteger unit = PowersOfTen[from.Scale - to.Scale];
        if (!(digits % unit).IsZero && _exact.Contains((from, to)))
        {
            string value = BigInteger.Abs(digits).ToString(CultureInfo.InvariantCulture).PadLeft(from.Scale + 1, '0');
            value = $"{(digits.Sign < 0 ? "-" : "")}{value[..^from.Scale]}.{value[^from.Scale..].TrimEnd('0')}";
            throw new SqlException(
                $"{value} would lose places, because a case, coalesce, union or the like puts it into a {to} with other values. "
                + $"Round it yourself, as in round(x, 2), or cast the other values to {from}.");
        }

        return Rounded(digits, unit);
    }
}
