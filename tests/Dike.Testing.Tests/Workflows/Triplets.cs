using System.Buffers;
using Dike.Node.Replicated;
using Dike.Workflows;

namespace Dike.Testing.Tests.Workflows;

/// <summary>
/// Applies each command to three replicas of one instance, and requires equal results. The first replays always, the second keeps its suspended
/// run, and the third loses its run, is restored, or has the command rolled back first, at random.
/// </summary>
internal sealed class Triplets<T>(Random random)
    where T : class, IStateMachine<T>
{
    /// <summary>The rejection code by which a test's command says that its caller waits on a ticket.</summary>
    public const string Deferred = "deferred";

    private const string Key = "key";

    private readonly MachineType<T> _type = new();
    private readonly T[] _machines = [T.Create(), T.Create(), T.Create()];
    private readonly SuspendedRun?[] _runs = new SuspendedRun?[3];
    private readonly IdSecret _secret = new((UInt128)random.NextInt64());
    private long _index;
    private long[] _answered = [];

    public WorkflowEngine<T> Engine { get; } = (WorkflowEngine<T>)T.FindRefusal!.Target!;

    public WorkflowHistory History => Engine.Code.Read(_machines[0]);

    /// <summary>How many commands the second replica has applied without a replay, and suspended again.</summary>
    public int Continued { get; private set; }

    /// <summary>The slots of the commands whose callers wait.</summary>
    public HashSet<long> OpenTickets { get; } = [];

    public void Apply(Func<T, CommandContext, Reply> command)
    {
        _index++;
        string expected = Run(0, command, handover: null);

        var kept = new RunHandover(_runs[1], leastSteps: 0);
        Assert.Equal(expected, Run(1, command, kept));
        Continued += kept.Left is not null && kept.Left == _runs[1] ? 1 : 0;
        _runs[1] = kept.Left;

        Disturb(command);
        var disturbed = new RunHandover(_runs[2], leastSteps: 0);
        Assert.Equal(expected, Run(2, command, disturbed));
        _runs[2] = disturbed.Left;

        OpenTickets.ExceptWith(_answered);
        if (expected.StartsWith(Deferred, StringComparison.Ordinal))
        {
            OpenTickets.Add(_index);
        }

        Assert.Equal(Describe(History.ToStatus()), Describe(HistoryCodec.ReadStatus(Engine.Catalog.HistoryOf(_machines[1]))));
    }

    private static string Describe(WorkflowStatus status) => $"{status} {string.Join(", ", status.WaitsFor)}";

    private static string Describe(CommandRequest request) =>
        $"{request.Kind} {request.Method.Tag} {Convert.ToHexString(request.Arguments)} {request.To} {request.Id} {request.Origin?.Value} "
        + $"{request.Stop} {request.ReplyCommand}";

    private static string Describe(TimerRequest timer) => $"{timer.Method} {Convert.ToHexString(timer.Arguments)} {timer.Call.Delay}";

    private static string Describe(Completion answer) => $"{answer.Slot} {answer.Code} {Convert.ToHexString(answer.Value ?? [])}";

    private void Disturb(Func<T, CommandContext, Reply> command)
    {
        byte[] before = Export(2);
        switch (random.Next(12))
        {
            case 0:
                _runs[2] = null;
                break;
            case 1:
                _machines[2] = (T)_type.Import(before);
                break;
            case 2:
                // The run has seen the command, and the machine has not.
                Run(2, command, new RunHandover(_runs[2], leastSteps: 0));
                _machines[2] = (T)_type.Import(before);
                break;
        }
    }

    /// <returns>The reply, all that the command leaves, and the state.</returns>
    private string Run(int replica, Func<T, CommandContext, Reply> command, RunHandover? handover)
    {
        var desk = new Tickets(OpenTickets);
        var context = new CommandContext(T.Contract.Name, 0, Key, _index, 1, DateTimeOffset.UnixEpoch.AddSeconds(_index), 1, default, desk)
        {
            Ring = T.Contract.Name,
            Contract = T.Contract,
            Secret = _secret,
            Handover = handover,
        };
        DeferralScope.Enter(_index, default);
        ReplyTail? tail = command(_machines[replica], context).Tail;
        DeferralScope.Leave();
        _answered = [.. context.Completions.Select(answer => answer.Slot)];
        IEnumerable<string> outputs =
        [
            .. context.Requests.Select(Describe),
            .. context.Timers.Select(Describe),
            .. context.Completions.Select(Describe),
            .. context.DeadLetters.Select(letter => Describe(letter.Command)),
        ];
        return string.Join('\n', [$"{tail?.Code} {tail?.Message}", .. outputs, StateOf(replica)]);
    }

    private string StateOf(int replica) => Convert.ToBase64String(Export(replica));

    private byte[] Export(int replica)
    {
        var output = new ArrayBufferWriter<byte>();
        _type.Export(_machines[replica], ref output);
        return output.WrittenSpan.ToArray();
    }

    private sealed class Tickets(HashSet<long> open) : TicketDesk
    {
        public override bool IsOpen(long slot, CommandId commandId) => open.Contains(slot);

        public override byte[] Encode<TValue>(TValue value, int level) => EncodedArguments.Of(value, T.Contract.FindEncoder<TValue>());
    }
}
