using System.Globalization;

namespace Dike.Node.Tests.Groups.Transactions;

public sealed class TransactionScheduleTests
{
    /// <summary>A failure names its seed, for <c>new TransactionSchedule(seed, hasAttempts).Run()</c>. DIKE_TRANSACTION_SEEDS runs more.</summary>
    [SlowTheory]
    [InlineData(false, "Prepare", "Ask")]
    [InlineData(true, "Prepare of attempts", "Abandon of attempts", "Commit", "Abandon")]
    public void Run_ManySeeds_EveryHistoryIsStrictlySerializableAndNoLockIsLeft(bool hasAttempts, params string[] letters)
    {
        int seeds = Environment.GetEnvironmentVariable("DIKE_TRANSACTION_SEEDS") is { } asked
            ? int.Parse(asked, CultureInfo.InvariantCulture)
            : Tier.Pick(quick: 5, full: 200);
        var counts = new SortedDictionary<string, int>(StringComparer.Ordinal);
        for (int seed = 1; seed <= seeds; seed++)
        {
            var schedule = new TransactionSchedule(seed, hasAttempts);
            try
            {
                schedule.Run();
            }
            catch (Exception exception)
            {
                throw new InvalidOperationException($"schedule with seed {seed} failed: {exception.Message}", exception);
            }

            foreach ((string what, int count) in schedule.Counts)
            {
                counts[what] = counts.GetValueOrDefault(what) + count;
            }
        }

        // Schedules in which nothing succeeds, or nothing goes wrong, would prove nothing.
        string all = string.Join(", ", counts.Select(pair => $"{pair.Value} {pair.Key}"));
        TestContext.Current.TestOutputHelper?.WriteLine(all);
        Assert.All(letters, letter => Assert.True(counts.GetValueOrDefault(letter) > seeds / 4, all));
        Assert.True(counts["transactions Done"] > 5 * seeds && counts["reads Done"] > 5 * seeds, all);
        Assert.True(counts["transactions Aborted"] > seeds && counts["transactions Rejected"] > seeds, all);
        Assert.True(counts["starts with prepared transactions in the snapshot"] > seeds / 4 && counts["starts with waiters in the snapshot"] > seeds / 4, all);
    }

    [Theory]
    [InlineData("1 2", "1 2", "1", null)]
    [InlineData("1 2", "2 1", "1 2", "no order")]
    [InlineData("1 2", "1 2", "", "no order")]
    [InlineData("1 2", "1", "1", "some of its keys")]
    [InlineData("2", "2", "", "not where its caller was told")]
    [InlineData("1 2 1", "1 2", "1", "twice")]
    [InlineData("1 2 3", "1 2", "1", "never sent")]
    [InlineData("1", "1", "1 2", "never was")]
    public void Check_HandMadeHistory_IsJudgedRightly(string a, string b, string read, string? wrong)
    {
        Operation[] history =
        [
            new(["a", "b"], 1, 0) { Ended = 5, IsApplied = true },
            new(["a", "b"], 2, 1),
            new(["a"], 0, 6) { Ended = 7, IsApplied = true, Read = Parse(read) },
        ];

        string? found = AppendHistory.Check(history, new Dictionary<string, long[]> { ["a"] = Parse(a), ["b"] = Parse(b) });

        Assert.Equal(wrong is null, found is null);
        Assert.Contains(wrong ?? "", found ?? "", StringComparison.Ordinal);

        static long[] Parse(string tokens) => [.. tokens.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(long.Parse)];
    }
}
