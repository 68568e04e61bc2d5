using System.Collections.Concurrent;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>On which thread a turn runs, who writes the journal behind it, and what becomes of a failure. With real threads: each test waits for the event that it is about.</summary>
public sealed class NodeLoopTests : IAsyncDisposable
{
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);
    private readonly ShardQueue _queue = new(1000);
    private readonly MemoryLogStore _store = new();
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Collector _collector = new();
    private Func<bool, bool> _write = static _ => false;
    private NodeLoop? _loop;

    /// <summary>The directory applies the entry with which its leader begins.</summary>
    [Fact]
    public async Task Turn_SlotsAreApplied_ThePacerLooksAtTheCollector()
    {
        await StartAsync();

        Assert.True(SpinWait.SpinUntil(() => _collector.Looks > 1, Bound), "nobody has looked since the pacer was made");
    }

    [Fact]
    public async Task Work_NobodyHasTheShard_TheTurnRunsOnTheCallersThread()
    {
        await StartAsync();
        var answers = new Answers();

        // The loop's own thread may have the shard just then, for a tick: sooner or later it has not.
        bool isHere = SpinWait.SpinUntil(
            () =>
            {
                _queue.PostCall(new CallReceived(new CallTicket(answers, 1), Unknown()));
                _queue.Work();
                return answers.Threads.Contains(Environment.CurrentManagedThreadId);
            },
            Bound);

        Assert.True(isHere, $"answered on threads {string.Join(", ", answers.Threads.Distinct())}");
    }

    /// <summary>It belongs to the connection whose thread it is: an exception there would end that connection, and the node would live on with a journal in pieces.</summary>
    [Fact]
    public async Task Work_TheJournalThrows_TheNodeIsToldAndNoTurnFollows()
    {
        await StartAsync();
        _write = static _ => throw new InvariantViolatedException("of the journal");

        _queue.Work();

        Assert.IsType<InvariantViolatedException>(await _failed.Task.WaitAsync(Bound, TestContext.Current.CancellationToken));
        await _loop!.EndAsync().WaitAsync(Bound, TestContext.Current.CancellationToken);
        Assert.Null(_queue.Take());
    }

    /// <summary>Ticks, deadlines and everything that has no thread of its own wait for it.</summary>
    [Fact]
    public async Task Run_TheLoopsOwnThread_NeverWritesTheJournal()
    {
        var asked = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        int turns = 0;
        _write = mayWrite =>
        {
            // The group of one elects itself in the first turns, so there is something to be synced.
            if (mayWrite || ++turns == 5)
            {
                asked.TrySetResult(mayWrite);
            }

            return false;
        };

        await StartAsync();

        Assert.False(await asked.Task.WaitAsync(Bound, TestContext.Current.CancellationToken));
    }

    public async ValueTask DisposeAsync()
    {
        if (_loop is not null)
        {
            await _loop.EndAsync();
        }

        await _store.DisposeAsync();
    }

    private static Call Unknown() => new Caller(DateTime.UnixEpoch.Ticks, 7).Command(Ledger.Add, 1) with { Group = 99 };

    private async Task StartAsync()
    {
        _store.Recover(static _ => { });
        _store.Start(position => _queue.Post(new PositionSynced(position)), _failed.SetResult);
        _loop = new NodeLoop("node-0", NodeComposition.MakeShard(PlainSetup.Of(_store)), _queue, TimeSpan.FromMilliseconds(1),
            new CollectionPacer(TimeSpan.FromMilliseconds(12), _collector), mayWrite =>
        {
            _started.TrySetResult();
            return _write(mayWrite);
        }, _failed.SetResult);
        _loop.Start();
        await _started.Task.WaitAsync(Bound, TestContext.Current.CancellationToken);
    }

    private sealed class Collector : ICollector
    {
        private int _looks;

        public int Looks => Volatile.Read(ref _looks);

        public long Collections => Interlocked.Increment(ref _looks);

        public (long Number, TimeSpan Pause, bool IsThorough) Last => default;

        public TimeSpan Collect() => throw new InvalidOperationException("No pause was long.");
    }

    private sealed class Answers : IAnswerSink
    {
        public ConcurrentQueue<int> Threads { get; } = [];

        public void Answer(Frame answer) => Threads.Enqueue(Environment.CurrentManagedThreadId);
    }
}
