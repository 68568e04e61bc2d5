namespace Dike.Import;

/// <summary>Adds up the numeric columns of some rows, in both readings of a number, to recognize a row of their totals.</summary>
internal sealed class ColumnSums(int columns)
{
    private const double Precision = 1e-12;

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
    public int Matches(double[] numbers, int leastAddends)
    {
        int count = 0;
        for (int index = 0; index < numbers.Length; index += 2)
        {
            count += IsSum(index) || IsSum(index + 1) ? 1 : 0;
        }

        return count;

        bool IsSum(int at) => numbers[at] != 0 && _addends[at] >= leastAddends && AreEqual(numbers[at], _sums[at]);
    }

    public static bool AreEqual(double one, double other) => Math.Abs(one - other) <= Precision * Math.Abs(one);
}
