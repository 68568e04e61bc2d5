using System.Diagnostics;
using System.Globalization;

namespace Dike.Benchmarks.Backup;

/// <summary>Opens accounts, moves money between random ones, and audits them.</summary>
internal sealed class Bank(int accounts)
{
    private const int Balance = 100;
    private const int Bytes = 1000;

    private readonly Lock _gate = new();
    private TimeSpan _slowest;

    /// <summary>How many transfers were acknowledged.</summary>
    public long Transfers { get; private set; }

    public Task OpenAsync(IDikeClient client, CancellationToken token) => Parallel.ForAsync(
        0,
        accounts,
        new ParallelOptions { MaxDegreeOfParallelism = 1024, CancellationToken = token },
        async (index, stop) => await client.BankAccount(KeyOf(index)).OpenAsync(Balance, Bytes, stop));

    /// <summary>The longest transfer since the last call.</summary>
    public TimeSpan TakeSlowest()
    {
        lock (_gate)
        {
            (TimeSpan slowest, _slowest) = (_slowest, TimeSpan.Zero);
            return slowest;
        }
    }

    public async Task TransferAsync(IDikeClient client, Random random, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            (int amount, long start) = (random.Next(1, 1_000_000), Stopwatch.GetTimestamp());
            try
            {
                await client.TransactAsync(
                    transaction =>
                    {
                        transaction.BankAccount(KeyOf(random.Next(accounts))).Book(-amount);
                        transaction.BankAccount(KeyOf(random.Next(accounts))).Book(amount);
                    },
                    cancellationToken: CancellationToken.None);
            }
            catch (DikeAbortedException)
            {
                continue;
            }

            lock (_gate)
            {
                Transfers++;
                _slowest = TimeSpan.FromTicks(Math.Max(_slowest.Ticks, Stopwatch.GetElapsedTime(start).Ticks));
            }
        }
    }

    /// <returns>How many transfers the accounts hold.</returns>
    /// <exception cref="BenchmarkException">Money, accounts or acknowledged transfers are missing.</exception>
    public async Task<long> AuditAsync(IDikeClient client, long acknowledged)
    {
        (long total, long bookings, long bytes) = (0, 0, 0);
        await foreach ((_, (long Balance, long Bookings, int Bytes) one) in client.BankAccountPartitions().AuditAsync())
        {
            (total, bookings, bytes) = (total + one.Balance, bookings + one.Bookings, bytes + one.Bytes);
        }

        return total == (long)accounts * Balance && bytes == (long)accounts * Bytes && bookings >= 2 * acknowledged
            ? bookings / 2
            : throw new BenchmarkException(
                $"{accounts} accounts hold {total} and {bytes} bytes, with {bookings} bookings of {acknowledged} transfers.");
    }

    private static string KeyOf(int index) => index.ToString(CultureInfo.InvariantCulture);
}
