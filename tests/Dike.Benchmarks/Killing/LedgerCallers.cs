using System.Diagnostics;
using System.Globalization;
using Dike.Testing.Checkers;

namespace Dike.Benchmarks.Killing;

/// <summary>
/// Many callers on few keys, who write down what they asked for and what they were told. An answer that contradicts an earlier one ends the run at once, while the traces are fresh;
/// everything else shows when the ledgers are read.
/// </summary>
/// <param name="client">Shared by all.</param>
/// <param name="callers">How many.</param>
/// <param name="seed">Decides what they call.</param>
internal sealed class LedgerCallers(DikeClient client, int callers, int seed)
{
    private const int Keys = 256;
    private const int OneInQueries = 4;

    // Most calls are repeated until a node is back. Those that give up early leave commands whose end their caller does not know, or knows to be none.
    private const int OneInHasty = 8;
    private const int LongestHasteMs = 250;

    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly long[] _told = new long[Keys];
    private readonly Lock _lock = new();
    private readonly List<Operation> _operations = [];
    private Task _calls = Task.CompletedTask;
    private long _number;
    private int _acknowledged;
    private volatile bool _isStopping;
    private volatile string? _failure;

    /// <summary>Commands answered up to now.</summary>
    public int Acknowledged => Volatile.Read(ref _acknowledged);

    /// <summary>Whether every call gets the client's whole timeout, so that none should fail.</summary>
    public bool IsPatient { get; init; }

    /// <summary>How many calls each caller makes at most.</summary>
    public int Requests { get; init; } = int.MaxValue;

    /// <summary>What a caller waits for before a call, given how many it has made.</summary>
    public Func<int, Task> Pace { get; init; } = _ => Task.CompletedTask;

    /// <summary>Ends with the last caller.</summary>
    public Task Completion => _calls;

    public static IEnumerable<string> AllKeys => Enumerable.Range(0, Keys).Select(KeyOf);

    public void Start() => _calls = Task.WhenAll(Enumerable.Range(0, callers).Select(caller => Task.Run(() => CallAsync(caller))));

    /// <summary>Throws if an answer was wrong.</summary>
    /// <exception cref="BenchmarkException">It was.</exception>
    public void ThrowIfWrong()
    {
        if (_failure is { } failure)
        {
            throw new BenchmarkException(failure);
        }
    }

    /// <summary>Ends the calls.</summary>
    /// <returns>All of them.</returns>
    public async Task<IReadOnlyList<Operation>> StopAsync()
    {
        _isStopping = true;
        await _calls;
        return _operations;
    }

    private async Task CallAsync(int caller)
    {
        var random = new Random(HashCode(caller));
        for (int made = 0; made < Requests && !_isStopping && _failure is null; made++)
        {
            await Pace(made);
            int key = random.Next(Keys);
            bool isQuery = random.Next(OneInQueries) == 0;
            DikeCallOptions? options = random.Next(OneInHasty) == 0 ? new DikeCallOptions { Timeout = TimeSpan.FromMilliseconds(1 + random.Next(LongestHasteMs)) } : null;
            long number = Interlocked.Increment(ref _number);
            long told = Volatile.Read(ref _told[key]);
            long calledAt = Now();
            (OperationEnd end, long value) = await AskAsync(client.Ledger(KeyOf(key), IsPatient ? null : options), isQuery, number);
            Record(key, told, new Operation(
                number,
                caller,
                isQuery ? OperationKind.LinearizableQuery : OperationKind.Command,
                KeyOf(key),
                isQuery ? nameof(ModelMethod.Read) : nameof(ModelMethod.Add),
                isQuery ? 0 : 1,
                isQuery ? null : new CommandId(1, 1, (ulong)number),
                calledAt,
                Now(),
                end,
                value,
                Slot: 0,
                MaxStaleness: 0));
        }
    }

    private async Task<(OperationEnd End, long Value)> AskAsync(ILedger ledger, bool isQuery, long number)
    {
        try
        {
            return (OperationEnd.Done, await (isQuery ? ledger.CountAsync() : ledger.AppendAsync(number)));
        }
        catch (DikeException error)
        {
            if (IsPatient)
            {
                await Console.Error.WriteLineAsync($"A call failed: {error.Message}");
            }

            return (isQuery ? OperationEnd.Unknown : EndOf(error.Outcome), 0);
        }
    }

    private static OperationEnd EndOf(Outcome outcome) => outcome switch
    {
        Outcome.Unknown => OperationEnd.Unknown,
        Outcome.NotApplied => OperationEnd.NotApplied,
        Outcome.Refused => OperationEnd.Rejected,
        Outcome.Applied => OperationEnd.Applied,
    };

    /// <param name="key">The key's number.</param>
    /// <param name="told">The longest length of the ledger that was known before the call.</param>
    /// <param name="operation">The call.</param>
    private void Record(int key, long told, Operation operation)
    {
        lock (_lock)
        {
            _operations.Add(operation);
            _told[key] = Math.Max(_told[key], operation.Value);
        }

        if (operation.End != OperationEnd.Done)
        {
            return;
        }

        bool isCommand = operation.Kind == OperationKind.Command;
        if (operation.Value < told + (isCommand ? 1 : 0))
        {
            _failure = string.Create(CultureInfo.InvariantCulture, $"{OperationText.Of(operation)}: before this call {told} commands of its key had been told of.");
        }

        if (isCommand)
        {
            Interlocked.Increment(ref _acknowledged);
        }
    }

    private long Now() => (long)Stopwatch.GetElapsedTime(_start).TotalMicroseconds;

    private int HashCode(int caller) => unchecked((seed * 1_000_003) + caller);

    private static string KeyOf(int key) => string.Create(CultureInfo.InvariantCulture, $"key-{key}");
}
