using Dike.Node;
using Dike.Testing.Checkers;
using Dike.Uniqueness;

namespace Dike.Testing.Workloads;

/// <summary>
/// Procedures, transactions and commands append to a few ledgers of four classes in one log, and read-only procedures measure them.
/// Transactions with a ring of other logs lock those keys. All must be atomic and strictly serializable.
/// </summary>
internal sealed class ProcedureWorkload(int seed) : Workload(seed)
{
    private static readonly string[] NearKeys = KeysOf("lcsa");
    private static readonly string[] FarKeys = KeysOf("f");
    private static readonly string[] Titles = ["ann", "bob", "cy", "dee", ""];

    private readonly List<LedgerCall> _calls = [];
    private readonly List<(LedgerPost LedgerPost, int[] Places)> _answers = [];
    private readonly List<LedgerPost> _postponed = [];
    private readonly List<string> _erased = [];
    private int _lastNumber;

    public override int Acknowledged => _calls.Count(call => call.End == OperationEnd.Done);

    protected override string Machine => nameof(FarLedger);

    protected override TimeSpan Length => TimeSpan.FromSeconds(4);

    protected override bool UpgradesDike => false;

    protected override void AddMachine(StateMachineCollection machines) => machines
        .Add<FarLedger>()
        .AddRing<Clerk>(InOneLog)
        .AddRing<Ledger>(InOneLog)
        .AddRing<LargeLedger>(InOneLog)
        .AddRing<Scroll>(InOneLog)
        .AddRing<Album>(InOneLog)
        .AddRing<Visitor>(InOneLog)
        .AddRing<Hamper>(InOneLog)
        .AddRing<Packer>(InOneLog)
        .AddUniqueValues(InOneLog);

    protected override Task CallAsync(SimulationContext run) => run.Random.Next(14) switch
    {
        0 or 1 => MeasureAsync(run),
        2 => RetitleAsync(run),
        3 => EraseVisitorAsync(run),
        4 => PackAsync(run),
        _ => PostAsync(run),
    };

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        for (int look = 0; FindWork(run) is { } work; look++)
        {
            run.Require(look < 600, $"{work}.");
            await PauseAsync(run, 200).ConfigureAwait(true);
        }

        Dictionary<string, long[]> ledgers = [];
        foreach (string key in NearKeys.Concat(FarKeys))
        {
            ledgers[key] = await RetryAsync(run, _ => EntriesAsync(run.Client, key)).ConfigureAwait(true);
        }

        string? failure = TransactionChecker.Check([.. _calls.OrderBy(call => call.ReturnedAt)], ledgers);
        run.Require(failure is null, $"{failure}");
        foreach ((LedgerPost post, int[] places) in _answers)
        {
            IEnumerable<int> stored = post.Keys.Select(key => Array.IndexOf(ledgers[key], (long)post.Entry));
            run.Require(stored.SequenceEqual(places), $"Procedure {post.Entry} returned the places {string.Join(' ', places)}.");
        }

        LedgerPost? lost = _postponed.Find(post => !ledgers[post.Keys[0]].Contains(post.Entry));
        run.Require(lost is null, $"The timer or message of procedure {lost?.Entry} has not run it.");
        await RetryAsync(run, _ => run.Client.Clerk("check").MeasureAsync(NearKeys, checks: true)).ConfigureAwait(true);
        await RetryAsync(run, _ => run.Client.Packer("check").InspectAsync()).ConfigureAwait(true);
        foreach (string visitor in _erased)
        {
            int greetings = await RetryAsync(run, _ => run.Client.Visitor(visitor).GreetingsAsync()).ConfigureAwait(true);
            run.Require(greetings == 0, $"A procedure has created the erased key {visitor} again.");
        }
    }

    private static string? FindWork(SimulationContext run) => (
        from replica in run.Cluster.Replicas
        let ring = replica.AppliedRing
        let work = (ring.Timers.Count, ring.Outbox.Messages.Count, ring.Outbox.Inbox.Count, ring.Transactions.Waiters.Count)
        where work != default || !ring.Transactions.IsIdle
        select $"Ring {ring.Description.Ring} keeps a transaction, or these timers, messages, received items and waiters: {work}").FirstOrDefault();

    private static string[] KeysOf(string classes) =>
        [.. classes.SelectMany(_ => Enumerable.Range(0, Clerk.KeysOfClass), (letter, number) => FormattableString.Invariant($"{letter}{number}"))];

    private static void InOneLog(StateMachineOptions ring)
    {
        ring.Partitions = 1;
        ring.Replicas = 3;
    }

    private static string[] Draw(SimulationContext run, string[] keys, int most) =>
        [.. Enumerable.Range(0, run.Random.Next(1, most + 1)).Select(_ => keys[run.Random.Next(keys.Length)]).Distinct()];

    private static Task<long[]> EntriesAsync(IDikeClient dike, string key) => key[0] switch
    {
        'l' => dike.Ledger(key).EntriesAsync(),
        'c' => dike.LargeLedger(key).EntriesAsync(),
        's' => dike.Scroll(key).EntriesAsync(),
        'a' => dike.Album(key).EntriesAsync(),
        _ => dike.FarLedger(key).EntriesAsync(),
    };

    private static Task<Receipt> WriteAsync(IDikeClient dike, string key, int entry, StepKind kind) => key[0] switch
    {
        'l' => dike.Ledger(key).WriteAsync(entry, 0, kind, false),
        'c' => dike.LargeLedger(key).WriteAsync(entry, 0, kind, false),
        's' => dike.Scroll(key).WriteAsync(entry, 0, kind, false),
        _ => dike.Album(key).WriteAsync(entry, 0, kind, false),
    };

    private static void Write(IDikeTransaction transaction, LedgerPost post)
    {
        foreach (string key in post.Keys)
        {
            StepKind kind = key == post.Keys[^1] ? post.Last : StepKind.Append;
            Action write = key[0] switch
            {
                'l' => () => transaction.Ledger(key).Write(post.Entry, 0, kind, false),
                'c' => () => transaction.LargeLedger(key).Write(post.Entry, 0, kind, false),
                's' => () => transaction.Scroll(key).Write(post.Entry, 0, kind, false),
                'a' => () => transaction.Album(key).Write(post.Entry, 0, kind, false),
                _ => () => transaction.FarLedger(key).Write(post.Entry, 0, kind, false),
            };
            write();
        }
    }

    /// <summary>Runs a call, and fails the seed if a procedure's own check has failed.</summary>
    /// <returns>Its error, or null.</returns>
    private static async Task<DikeException?> TryAsync(SimulationContext run, Func<Task> call, bool mayThrow = false)
    {
        try
        {
            await call().ConfigureAwait(true);
            return null;
        }
        catch (DikeException error)
        {
            bool isExpected = error switch
            {
                CommandRejectedException rejected =>
                    rejected.RejectionCode is LedgerBase.RejectionCode or DikeUniqueValue.TakenCode or Packer.UndoneCode,
                CommandFailedException => mayThrow,
                _ => error is not ContractMismatchException,
            };
            run.Require(isExpected, error.Message);
            return error;
        }
    }

    private static Task<DikeException?> RetitleAsync(SimulationContext run)
    {
        IDikeClient dike = run.Client;
        string[] keys = Draw(run, KeysOf("s"), 3);
        string title = Titles[run.Random.Next(Titles.Length)];
        return TryAsync(run, () => run.Random.Next(5) switch
        {
            0 => dike.Scroll(keys[0]).RetitleAsync(title),
            1 => dike.Clerk("titles").RetitleAsync(keys[0], title),
            2 => dike.Clerk("titles").SwapTitlesAsync(keys[0], keys[^1]),
            3 => dike.TransactAsync(all => Array.ForEach(keys, key => all.Scroll(key).Retitle(key == keys[0] ? title : ""))),
            _ => dike.TransactAsync(both =>
            {
                both.Scroll(keys[0]).Retitle(title);
                both.FarLedger("unchecked").Write(0, 0, StepKind.Append, false);
            }),
        });
    }

    private static Task<DikeException?> PackAsync(SimulationContext run) =>
        TryAsync(run, () => run.Client.Packer("packer").PackAsync(Packer.Draw(run.Random.Next, 10), isUndone: run.Random.Next(4) == 0));

    private Task<DikeException?> EraseVisitorAsync(SimulationContext run) => TryAsync(run, async () =>
    {
        IDikeClient dike = run.Client;
        string visitor = FormattableString.Invariant($"visitor{++_lastNumber}");
        await dike.Clerk("door").GreetLaterAsync(visitor, run.Random.Next(100)).ConfigureAwait(true);
        await dike.Visitor(visitor).EraseAsync().ConfigureAwait(true);
        _erased.Add(visitor);
    });

    private async Task PostAsync(SimulationContext run)
    {
        int way = run.Random.Next(10);
        string[] keys = way switch
        {
            0 => Draw(run, NearKeys, 1),
            1 or 2 => [.. Draw(run, FarKeys, 1), .. Draw(run, NearKeys, 3)],
            _ => Draw(run, NearKeys, 4),
        };
        StepKind last = run.Random.Next(8) switch { 0 => StepKind.Reject, 1 => StepKind.Throw, _ => StepKind.Append };
        var post = new LedgerPost(++_lastNumber, keys, last, Catches: run.Random.Next(2) == 0, Checks: run.Random.Next(4) == 0);
        long calledAt = run.Cluster.Loop.Microseconds;
        DikeException? error = await TryAsync(run, () => SendAsync(run, post, way), mayThrow: last == StepKind.Throw).ConfigureAwait(true);
        bool isPostponed = way is 4 or 5;
        OperationEnd end = last != StepKind.Append || error?.Outcome is Outcome.Refused or Outcome.NotApplied ? OperationEnd.NotApplied
            : error is null && !isPostponed ? OperationEnd.Done
            : OperationEnd.Unknown;
        run.Require(error is not null || isPostponed || last == StepKind.Append, $"Call {post.Entry} has succeeded after a refusal.");
        _calls.Add(new LedgerCall(post.Entry, [.. keys], calledAt, end == OperationEnd.Done ? run.Cluster.Loop.Microseconds : long.MaxValue, end));
        _postponed.AddRange(isPostponed && error is null && last == StepKind.Append ? [post] : []);
        run.Cluster.Note($"Call {post.Entry} of way {way} to {string.Join(' ', keys)}: {error?.Message ?? "done"}");
    }

    private async Task SendAsync(SimulationContext run, LedgerPost post, int way)
    {
        IDikeClient dike = run.Client;
        string clerk = FormattableString.Invariant($"clerk{post.Entry % 2}");
        await (way switch
        {
            0 => WriteAsync(dike, post.Keys[0], post.Entry, post.Last),
            1 or 2 or 3 => dike.TransactAsync(transaction => Write(transaction, post)),
            4 => dike.Clerk(clerk).PostByTimerAsync(post),
            5 => dike.Clerk(clerk).PostByMessageAsync(post),
            _ => CallAsync(new() { IdempotencyKey = way == 6 ? FormattableString.Invariant($"{post.Entry}") : null }),
        }).ConfigureAwait(true);

        async Task CallAsync(DikeCallOptions options)
        {
            int[] places = await dike.Clerk(clerk, options).PostAsync(post).ConfigureAwait(true);
            _answers.Add((post, places));
        }
    }

    private async Task MeasureAsync(SimulationContext run)
    {
        // The checker takes calls that touch in time as concurrent.
        await run.Cluster.Loop.DelayAsync(TimeSpan.FromMicroseconds(2)).ConfigureAwait(true);
        int number = ++_lastNumber;
        long calledAt = run.Cluster.Loop.Microseconds;
        string[] keys = Draw(run, NearKeys, 12);
        await TryAsync(run, async () =>
        {
            int[] lengths = await run.Client.Clerk("reader").MeasureAsync(keys, checks: number % 3 == 0).ConfigureAwait(true);
            _calls.Add(new LedgerCall(number, [.. keys], calledAt, run.Cluster.Loop.Microseconds, OperationEnd.Done)
            {
                Length = lengths[0],
                FurtherLengths = [.. lengths[1..]],
            });
        }).ConfigureAwait(true);
    }
}
