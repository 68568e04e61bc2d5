namespace Dike.Import;

/// <summary>Adds up the numeric columns of some rows, in both readings of a number, to recognize a row of their totals.</summary>
internal sealed class ColumnSums(int columns)
{
    /// <summary>The share of a total that rounding may explain under a word for totals.</summary>
    public const double LabelledDrift = 0.05;

    /// <summary>The same without such a word, where a wider share would be met by chance.</summary>
    public const double Drift = 0.001;

    private const double Precision = 1e-12;
    private const int MostDecimals = 6;

    private readonly double[] _sums = new double[2 * columns];
    private readonly long[] _addends = new long[2 * columns];

    /// <summary>The numbers of a row, two for each column. An empty cell, or one that is no number, has zeros.</summary>
    public static double[] NumbersOf(string[] cells, int[] columns)
    {
        double[] numbers = new double[2 * columns.Length];
        for (int index = 0; index < columns.Length; index++)
        {
            if (columns[index] < cells.Length && cells[columns[index]] is { Length: > 0 and <= RowLabels.Longest } cell)
            {
                (string? byPoint, string? byComma) = NumberText.Of(CsvHeader.NameOf(cell));
                numbers[2 * index] = NumberText.ValueOf(byPoint) ?? 0;
                numbers[(2 * index) + 1] = byComma == byPoint ? numbers[2 * index] : NumberText.ValueOf(byComma) ?? 0;
            }
        }

        return numbers;
    }

    public void Add(double[] numbers)
    {
        for (int index = 0; index < numbers.Length; index++)
        {
            _sums[index] += numbers[index];
            _addends[index] += numbers[index] == 0 ? 0 : 1;
        }
    }

    public void Clear()
    {
        Array.Clear(_sums);
        Array.Clear(_addends);
    }

    /// <summary>The number of columns in which a row has the sum of at least <paramref name="leastAddends"/> numbers other than zero.</summary>
    public int Matches(double[] numbers, int leastAddends, double drift)
    {
        int count = 0;
        for (int index = 0; index < numbers.Length; index += 2)
        {
            count += IsSum(index) || IsSum(index + 1) ? 1 : 0;
        }

        return count;

        bool IsSum(int at) => numbers[at] != 0 && _addends[at] >= leastAddends && IsTotal(numbers[at], _sums[at], _addends[at], drift);
    }

    /// <summary>Whether a number is the sum, or differs from it only because a report has rounded it and each addend.</summary>
    public static bool IsTotal(double total, double sum, long addends, double drift)
    {
        double difference = Math.Abs(total - sum);
        if (AreEqual(total, sum))
        {
            return true;
        }

        if (difference > LabelledDrift * Math.Abs(total))
        {
            return false;
        }

        int decimals = 0;
        while (decimals < MostDecimals && !AreEqual(total, Math.Round(total, decimals)))
        {
            decimals++;
        }

        if (AreEqual(total, Math.Round(sum, decimals, MidpointRounding.AwayFromZero)))
        {
            return true;
        }

        // Each rounding, also that of the total, moves its number by less than half of the last place.
        return difference <= drift * Math.Abs(total) && Math.Round(difference * Math.Pow(10, decimals)) < (addends + 1) / 2.0;
    }

    public static bool AreEqual(double one, double other) => Math.Abs(one - other) <= Precision * Math.Abs(one);
}
