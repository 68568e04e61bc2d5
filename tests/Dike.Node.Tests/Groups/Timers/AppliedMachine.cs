using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Timers;

/// <summary>An applier without a leader, so that timers lag for as long as a test likes. Each command takes one number.</summary>
internal sealed class AppliedMachine<T>
    where T : class, IStateMachine<T>
{
    private static readonly Holder Self = new(100, 1);
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 1);
    private readonly List<AppliedCommand> _applied = [];

    public AppliedMachine(int level = FeatureLevels.Newest) => Apply(LogEntry.RaiseLevel(level));

    public AppliedRing AppliedRing { get; } = new AppliedLog(
        new GroupDescription(new GroupId(1), "ring", 0, [new GroupMember(new ReplicaId(1), 1, "node-1")], new ReplicaId(1)),
        new MachineType<T>(),
        Self).Own;

    public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch;

    public static uint TagOf(string method) => T.Contract.Methods.Single(one => one.Name == method).Tag;

    public T? State(string key = "key") => (T?)AppliedRing.States.Find(key);

    public StoredResult Command(string method, long number = 0, string key = "key") =>
        Apply(LogEntry.Command(_caller.Command(TagOf(method), number) with { Key = key }, Self))!;

    public StoredResult System(SystemCommand command) =>
        Apply(LogEntry.Command(_caller.Command(TransactionPart.Tag, 0) with { Arguments = command.Encode() }, Self))!;

    public StoredResult Transact(params (string Method, long Number, string Key)[] steps) => System(new BeginTransaction(
        [new TransactionPart(new("ring", T.Contract.Name, steps[0].Key), [.. steps.Select(step => Step(step.Method, step.Number, step.Key))])]));

    public StoredResult Query(string method, string key = "key") =>
        AppliedRing.Query(_caller.Command(TagOf(method), 0) with { Key = key, Arguments = default }, Now.UtcTicks);

    public static TransactionStep Step(string method, long number, string key) => new(TagOf(method), key, BitConverter.GetBytes(number));

    public void Fire(int most = int.MaxValue)
    {
        for (; most > 0 && AppliedRing.Timers.NextDue <= Now.UtcTicks; most--)
        {
            Apply(LogEntry.FireTimer(AppliedRing.Timers.DueAt(Now.UtcTicks).First(), Self));
        }
    }

    public StoredResult? Apply(LogEntry entry)
    {
        _applied.Clear();
        var header = new BatchHeader(T.Contract.Version, Now.UtcTicks, 42, TimeSpan.FromDays(100).Ticks, 100_000)
        {
            Secret = AppliedRing.Tables.Level >= FeatureLevels.KeyedIds ? new IdSecret(7) : null,
        };
        AppliedRing.AppliedLog.Apply(
            new EntryBatch(AppliedRing.Applied + 1, 1, EntryKind.Commands, BatchCodec.Encode(header, [entry])), _applied, new GroupOutputs());
        return _applied.LastOrDefault().Result;
    }
}
