using Dike.Generators.Tests.Consumers;
using Dike.Workflows;

namespace Dike.Generators.Tests.Cancels;

/// <summary>An instance of a workflow that only calls a helper, on the bare engine. Each of the helper's steps is an effect with a number.</summary>
internal abstract class HostedHelper
{
    private const string Source = """
        using Dike.Workflows;

        public sealed record Ping;

        public static class Guest
        {
            [ThreadStatic]
            public static Func<WorkflowContext, Func<WorkflowTask<int>>, WorkflowTask>? Helper;
        }

        [StateMachine, Awaits<Ping>]
        public sealed partial class M
        {
            [Workflow]
            private static async WorkflowTask Run(WorkflowContext<M> flow) => await Guest.Helper!(flow, () => flow.Start().Call());

            [Effect]
            private static Task<int> Call() => Task.FromResult(1);
        }
        """;

    private static readonly Lazy<Type> Host = new(() =>
        typeof(Of<>).MakeGenericType(Consumer.WithWorkflows(Consumer.Compile(Source)).Load().GetType("M")!));

    private readonly Dictionary<int, int> _numbers = [];
    private Func<WorkflowContext, Func<int, CancellationToken, WorkflowTask<int>>, WorkflowTask> _helper = null!;

    /// <summary>The feature level of the next command.</summary>
    public int Level { get; set; }

    public abstract WorkflowHistory History { get; }

    /// <summary>The numbers of the effects that have succeeded.</summary>
    public IEnumerable<int> Done => History.Steps.Index()
        .Where(step => step.Item is { Kind: StepKind.Effect, Outcome: WorkflowStepOutcome.Succeeded }).Select(step => _numbers[step.Index]);

    public static HostedHelper Start(int level, Func<WorkflowContext, Func<int, CancellationToken, WorkflowTask<int>>, WorkflowTask> helper)
    {
        var hosted = (HostedHelper)Activator.CreateInstance(Host.Value)!;
        hosted.Level = level;
        hosted._helper = helper;
        hosted.Begin();
        return hosted;
    }

    /// <summary>Ends the effect that is under way. One that the engine has stopped fails, as if it had been waiting for a retry.</summary>
    public void Answer(string? error = null)
    {
        StoredStep step = Assert.Single(History.Steps, one => one is { IsUnderWay: true, IsWait: false });
        Receive(step.Id, step.StoppedBy == StopCause.None ? error : "stopped");
    }

    public void Finish()
    {
        while (History.Phase == WorkflowPhase.Running)
        {
            Answer();
        }
    }

    public abstract void Cancel();

    public abstract void Wake(int step);

    protected abstract void Begin();

    protected abstract void Receive(Guid id, string? error);

    private WorkflowTask Run(WorkflowContext flow, Func<WorkflowTask<int>> call) => _helper(flow, (number, _) =>
    {
        _numbers[flow.Replay.Steps.Count] = number;
        return call();
    });

    private sealed class Of<T> : HostedHelper
        where T : class, IStateMachine<T>
    {
        private readonly WorkflowEngine<T> _engine = (WorkflowEngine<T>)T.FindRefusal!.Target!;
        private readonly T _machine = T.Create();
        private long _index;

        public override WorkflowHistory History => _engine.Code.Read(_machine);

        public override void Cancel() => _engine.Cancel(_machine, Next(), WorkflowCancelMode.Wait);

        public override void Wake(int step) => _engine.Wake(_machine, Next(), step);

        protected override void Begin() => _engine.Start(_machine, Next(), []);

        protected override void Receive(Guid id, string? error) => _engine.ReceiveEffect(_machine, Next(), id, error, 1);

        private CommandContext Next()
        {
            Func<WorkflowContext, Func<WorkflowTask<int>>, WorkflowTask> run = Run;
            typeof(T).Assembly.GetType("Guest")!.GetField("Helper")!.SetValue(null, run);
            _index++;
            return new CommandContext(T.Contract.Name, 0, "key", _index, 1, DateTimeOffset.UnixEpoch.AddSeconds(_index), 1, default)
            {
                Ring = T.Contract.Name,
                Contract = T.Contract,
                Secret = new IdSecret(7),
                Level = Level,
            };
        }
    }
}
