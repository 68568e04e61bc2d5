using System.Buffers;
using System.Runtime.CompilerServices;
using Dike.Benchmarks.Figures;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;

[assembly: Dike.SurrogateConverter(typeof(Dike.Benchmarks.Generated.ConvertedSum.Converter))]

namespace Dike.Benchmarks.Generated;

/// <summary>Undone by its dispatch table.</summary>
[StateMachine]
internal sealed partial class FlatSum
{
    private long _sum;

    public string Name { get; set; } = "";

    [Command]
    public long Add(long n) => _sum += n;
}

/// <summary>The same with a time, whose kind its dispatch table looks at.</summary>
[StateMachine]
internal sealed partial class TimedSum
{
    private long _sum;

    public DateTime At { get; set; }

    [Command]
    public long Add(long n) => _sum += n;
}

/// <summary>With a dictionary that can be replaced, whose comparer its dispatch table looks at.</summary>
[StateMachine]
internal sealed partial class NamedSum
{
    private long _sum;

    public Dictionary<string, long> Ballast { get; set; } = Enumerable.Range(0, 100).ToDictionary(count => new string('x', count), count => (long)count);

    [Command]
    public long Add(long n) => _sum += n;
}

/// <summary>The same command beside a collection: its dispatch table does nothing for an undo.</summary>
[StateMachine]
internal sealed partial class ListSum
{
    private long _sum;

    public List<long> Ballast { get; } = [];

    [Command]
    public long Add(long n) => _sum += n;

    [Command]
    public long AddWithContext(long n, CommandContext context) => _sum += n + context.Index;
}

/// <summary>Objects that change inside a dictionary: by its types this is exported behind each command, unless that is proven needless.</summary>
[StateMachine]
internal sealed partial class AccountSum
{
    public Dictionary<long, Account> Accounts { get; } = [];

    [Command(Proven = true)]
    public long Add(long n)
    {
        if (!Accounts.TryGetValue(n, out Account? account))
        {
            Accounts[n] = account = new Account();
        }

        return account.Balance += n;
    }

    [Command(Proven = true)]
    public Reply<long> Take(long n) => Accounts.TryGetValue(n, out Account? account) && account.Balance >= n ? account.Balance -= n : Reply.Reject<long>("too-little");

    /// <summary>Writes before it rejects.</summary>
    [Command(Proven = true)]
    public Reply<long> TakeFirst(long n) => (Accounts[0].Balance -= n) >= 0 ? n : Reply.Reject<long>("too-little");

    internal sealed class Account
    {
        public long Balance { get; set; }
    }
}

/// <summary>The same with a constructor that checks and, because of the transient member, has to run in a restore: each export is followed by a trial import.</summary>
[StateMachine]
internal sealed partial class CheckedSum
{
    public Dictionary<long, Account> Accounts { get; } = [];

    [Command]
    public long Add(long n) => (Accounts.TryGetValue(n, out Account? account) ? account : Accounts[n] = new(0)).Balance += n;

    internal sealed class Account(long balance)
    {
        public long Balance { get; set; } = balance >= 0 ? balance : throw new ArgumentOutOfRangeException(nameof(balance));

        [Transient]
        public bool IsShown { get; set; }
    }
}

/// <summary>The same with values that have a converter: the state goes on as its import, which is tried.</summary>
[StateMachine]
internal sealed partial class ConvertedSum
{
    public Dictionary<long, Money> Accounts { get; } = [];

    [Command]
    public long Add(long n) => (Accounts[n] = new(Accounts.GetValueOrDefault(n).Cents + n)).Cents;

    internal readonly record struct Money(long Cents);

    internal sealed class Converter : ISurrogateConverter<Money, long>
    {
        public static long ToSurrogate(Money value) => value.Cents;

        public static Money FromSurrogate(long surrogate) => new(surrogate);
    }
}

/// <summary>What a command that succeeds pays for each <see cref="UndoKind"/>: dispatch of a batch with the steps that a group adds to it, against dispatch alone.</summary>
internal static class UndoRuns
{
    private const int BatchSlots = 64;
    private const string Plain = nameof(ListSum.Add);
    private const string WithContext = nameof(ListSum.AddWithContext);

    public static IEnumerable<Figure> Measure(GeneratedOptions options) =>
    [
        .. Loops.Compare(options, "undo_fields", 0, new Load(new MachineType<FlatSum>(), new FlatSum(), Plain, isInLog: true).Dispatch, "dispatch", LoadOf(0).Dispatch, BatchSlots),
        .. Loops.Compare(options, "undo_fields_time", 0, new Load(new MachineType<TimedSum>(), new TimedSum(), Plain, isInLog: true).Dispatch, "dispatch", LoadOf(0).Dispatch, BatchSlots),
        .. Loops.Compare(options, "undo_replay_comparer", 100, new Load(new MachineType<NamedSum>(), new NamedSum(), Plain, isInLog: true).WithReplay, "dispatch", LoadOf(0).Dispatch, BatchSlots),
        .. Compare(options, "undo_replay", 100, load => load.WithReplay),
        .. Compare(options, "undo_replay_large", 10_000, load => load.WithReplay),
        .. Compare(options, "undo_replay_context", 100, load => load.WithReplay, WithContext),
        .. Compare(options, "undo_replay_timer", 100, load => load.WithReplay, isInLog: false),
        .. Compare(options, "undo_replay_alone", 100, load => load.WithReplayOneByOne, LoadOf(100, batchSlots: 1)),
        .. Compare(options, "undo_replay_after_failure", 100, load => load.AfterFailure().WithReplay),
        .. Compare(options, "undo_proven", 100, load => load.WithReplay, AccountsOf(100)),
        .. Compare(options, "undo_proven_large", 10_000, load => load.WithReplay, AccountsOf(10_000)),
        .. Compare(options, "undo_proven_large_checked", 10_000, load => load.Checked().WithReplay, AccountsOf(10_000)),
        .. Compare(options, "undo_proven_after_failure", 100, load => load.AfterFailure().WithReplay, AccountsOf(100)),
        .. Compare(options, "undo_proven_large_after_failure", 10_000, load => load.AfterFailure().WithReplay, AccountsOf(10_000)),
        .. Compare(options, "undo_export", 100, load => load.WithExport),
        .. Compare(options, "undo_export_accounts", 10, load => load.WithExport, AccountsOf(10)),
        .. Compare(options, "undo_export_trial", 10, load => load.WithExport, CheckedOf(10)),
        .. Compare(options, "undo_export_converted", 10, load => load.WithExport, ConvertedOf(10)),
    ];

    /// <summary>Both sides use the same objects: where those lie in memory makes more of a difference than what is measured.</summary>
    private static IEnumerable<Figure> Compare(GeneratedOptions options, string metric, int items, Func<Load, Action> own, string command = Plain, bool isInLog = true) =>
        Compare(options, metric, items, own, LoadOf(items, command, isInLog));

    private static IEnumerable<Figure> Compare(GeneratedOptions options, string metric, int items, Func<Load, Action> own, Load load) =>
        Loops.Compare(options, metric, items, own(load), "dispatch", load.Dispatch, BatchSlots);

    private static Load AccountsOf(int accounts)
    {
        (var type, var machine) = (new MachineType<AccountSum>(), new AccountSum());
        Enumerable.Range(0, accounts).ToList().ForEach(account => machine.Add(account));
        return type.Replays ? new Load(type, machine, Plain, isInLog: true) : throw new BenchmarkException($"This build has no proof of {nameof(AccountSum)}.{Plain}.");
    }

    private static Load CheckedOf(int accounts)
    {
        (var type, var machine) = (new MachineType<CheckedSum>(), new CheckedSum());
        Enumerable.Range(0, accounts).ToList().ForEach(account => machine.Add(account));
        return type.Contract.NeedsTrialImport ? new Load(type, machine, Plain, isInLog: true) : throw new BenchmarkException($"This build makes no trial import of {nameof(CheckedSum)}.");
    }

    private static Load ConvertedOf(int accounts)
    {
        var machine = new ConvertedSum();
        Enumerable.Range(0, accounts).ToList().ForEach(account => machine.Add(account));
        return new Load(new MachineType<ConvertedSum>(), machine, Plain, isInLog: true);
    }

    private static Load LoadOf(int items, string command = Plain, bool isInLog = true, int batchSlots = BatchSlots)
    {
        var machine = new ListSum();
        machine.Ballast.AddRange(new long[items]);
        return new Load(new MachineType<ListSum>(), machine, command, isInLog, batchSlots);
    }

    /// <summary>Those between two snapshots. As large as real ones: their bytes count towards the next export.</summary>
    private static EntryBatch[] BatchesOf(int slots)
    {
        byte[] payload = new byte[BatchCodec.HeaderBytes + (slots * BatchCodec.SizeOf(new LogEntry { Kind = LogEntryKind.Command, Key = "key", Arguments = new byte[sizeof(long)] }))];
        return [.. Enumerable.Range(0, new GroupOptions().SnapshotEverySlots / slots).Select(index => new EntryBatch(Slot.First + (index * slots), slots, EntryKind.Commands, payload))];
    }

    /// <param name="type">The machine's class.</param>
    /// <param name="machine">The machine.</param>
    /// <param name="command">What runs on it.</param>
    /// <param name="isInLog">False for the command of a timer, which has to be kept.</param>
    /// <param name="batchSlots">How many commands share what a batch costs.</param>
    private sealed class Load(MachineType type, object machine, string command, bool isInLog, int batchSlots = BatchSlots)
    {
        private readonly UndoPoints _points = new(type, new RunningHandler(hasClock: true));
        private readonly MachineCallScratch _scratch = NewScratch();
        private readonly LogEntry _entry = new()
        {
            Number = isInLog ? BatchCodec.HeaderBytes + 1 : 0ul,
            Method = type.Contract.Methods.Single(method => method.Name == command).Tag,
            Key = "key",
            Arguments = BitConverter.GetBytes(1L),
        };

        private readonly PendingTimer? _timer = isInLog ? null : new(default, "key", 0, new byte[sizeof(long)]);

        // The same ones again and again, so that what is allocated is the undo's own.
        private readonly EntryBatch[] _batches = BatchesOf(batchSlots);

        // What a snapshot exports in any case. Only its size counts here.
        private readonly ArrayBufferWriter<byte> _snapshot = ExportOf(type, machine);

        private KeptMachine _kept = new(machine);
        private int _next;
        private bool _isChecked;

        public void Dispatch()
        {
            for (int index = 0; index < BatchSlots; index++)
            {
                Run();
            }
        }

        // One body serves all loads. By the profile of the first, what only the others do would lie out of the way, which costs them 1 to 2 ns.
        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public void WithReplay()
        {
            if (_next == _batches.Length)
            {
                _next = 0;
                _points.ReleaseLog();
                if (!_isChecked || _points.IsSound(_kept))
                {
                    _points.Adopt(ref _kept, _snapshot.WrittenSpan);
                }
            }

            EntryBatch batch = _batches[_next++];
            _points.Enter(new BatchStretch(batch, batch.First, Version: 1, LogTime: 0, Seed: 0), timerBytes: 0);
            for (long slot = batch.First.Value, end = slot + batchSlots; slot < end; slot++)
            {
                _points.TryPrepare(ref _kept);
                Run();
                _points.Add(ref _kept, _entry, _timer, new Slot(slot));
            }

            _points.Leave();
        }

        public void WithReplayOneByOne()
        {
            for (int index = 0; index < BatchSlots; index++)
            {
                WithReplay();
            }
        }

        /// <summary>Counts also the search for what a wrong proof has let through, which each snapshot makes and no undo needs.</summary>
        public Load Checked()
        {
            _isChecked = true;
            return this;
        }

        /// <summary>A group that has had to undo a command notes more of the next ones.</summary>
        public Load AfterFailure()
        {
            _points.TryPrepare(ref _kept);
            _points.Undone(ref _kept, type.Import(_kept.Point!.Export.WrittenSpan));
            return this;
        }

        public void WithExport()
        {
            for (int index = 0; index < BatchSlots; index++)
            {
                _points.TryPrepare(ref _kept);
                Run();
                _points.Settle(ref _kept);
            }
        }

        private static ArrayBufferWriter<byte> ExportOf(MachineType type, object machine)
        {
            var export = new ArrayBufferWriter<byte>();
            type.Export(machine, ref export);
            return export;
        }

        private static MachineCallScratch NewScratch()
        {
            var scratch = new MachineCallScratch(hasPackables: false);
            scratch.Prepare(static () => CommandContext.ForTest());
            return scratch;
        }

        // As in Loops: one body serves both sides, and must favour neither.
        [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.AggressiveOptimization)]
        private void Run()
        {
            var call = new MachineCall(_entry.Method, _entry.Arguments.Span, _scratch);
            type.Invoke(_kept.Machine, ref call);
        }
    }
}
