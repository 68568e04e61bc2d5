using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Testing.Tests.Changes;

/// <summary>An applier of <see cref="Tally"/> without a leader, so that a test says what each slot has.</summary>
internal sealed class AppliedTally
{
    public static readonly TimeSpan SessionExpiry = TimeSpan.FromHours(1);

    private static readonly byte[] SpreadArguments = [1, 0, 0, 0, 3, 0, 0, 0];

    private readonly RecordedLog _group;
    private ulong _sequence;

    public AppliedTally(int level = FeatureLevels.Newest, MachineType? build = null, GroupId? group = null)
    {
        _group = new RecordedLog(new GroupDescription(group ?? new GroupId(1), "Tally", 0, [], ReplicaId.None), build ?? new MachineType<Tally>());
        AppliedRing = _group.CreateApplier(_group.CreateType());
        Apply(level == 0 ? LogEntry.NoOp() : LogEntry.RaiseLevel(level));
    }

    public AppliedRing AppliedRing { get; }

    public long Now { get; set; } = TimeSpan.TicksPerDay;

    /// <summary>The start of the session of the next commands.</summary>
    public long Session { get; set; } = 1;

    public void Add(string key, int amount = 1) => Command(nameof(Tally.Add), key, BitConverter.GetBytes(amount));

    public void Spread(string key) => Command(nameof(Tally.Spread), key, SpreadArguments);

    /// <summary>Leaves <see cref="Spread"/> prepared, as a part of another group's transaction.</summary>
    public void PrepareSpread(string key)
    {
        var id = new TransactionId(2, 1, 1);
        Execute(new PreparePart(id, id, default, new("Tally", "Tally", key), [new(TagOf(nameof(Tally.Spread)), key, SpreadArguments)]));
    }

    /// <summary>Puts messages of another ring's outbox into the inbox. Each adds 1 to the key.</summary>
    public void Deliver(string key, params long[] sequences)
    {
        var step = new TransactionStep(TagOf(nameof(Tally.Add)), key, BitConverter.GetBytes(1));
        IEnumerable<Letter> letters = sequences.Select(sequence => new Letter(sequence, "from", step));
        Execute(new Delivery(SystemCommandKind.Messages, AppliedRing.Description.Group.Value, 77, "far", [.. letters]));
    }

    public void Leave(string key) => Command(nameof(Tally.Leave), key, []);

    public void Execute(SystemCommand command) => Command(TransactionPart.Tag, "system", command.Encode());

    public void NameRevision() => Apply(new RevisionChange(RevisionChangeKind.Extend, Slot.None, AppliedRing.Tables.Revision.Build.Own!).ToEntry());

    public void Apply(LogEntry entry)
    {
        var header = new BatchHeader(AppliedRing.Contract.Version, Now, 42, SessionExpiry.Ticks, 100_000)
        {
            Secret = AppliedRing.Tables.Level >= FeatureLevels.KeyedIds ? new IdSecret(7) : null,
        };
        AppliedRing.AppliedLog.Apply(
            new EntryBatch(AppliedRing.Applied + 1, 1, EntryKind.Commands, BatchCodec.Encode(header, [entry])), [], new ApplyOutputs());
    }

    /// <summary>The tables of a snapshot of the applied slot.</summary>
    public RecordTable Copy(MachineType? build = null) => Copies.Load(Copies.Save(AppliedRing), 1, build ?? _group.CreateType()).Tables;

    /// <summary>Applies a set to a copy, which must then have the state of the applied slot.</summary>
    public void AssertLeadsHere(RecordTable copy, byte[] set)
    {
        var reader = new ChangeSetReader(copy, 1);
        reader.Add(set);
        Assert.Equal(Describe(Copies.Load(Copies.Save(AppliedRing), 1, copy.Type)), Describe(reader.End()));
    }

    private string[] Describe(RestoredState state)
    {
        AppliedRing applier = _group.CreateApplier(state.Tables.Type);
        applier.AppliedLog.Restore(state);
        return Copies.Describe(applier);
    }

    private uint TagOf(string method) => AppliedRing.Contract.Methods.Single(one => one.Name == method).Tag;

    private void Command(string method, string key, byte[] arguments)
    {
        Command(TagOf(method), key, arguments);
        Assert.Equal(CallStatus.Done, AppliedRing.Sessions.Find(new SessionId(Session, 1))!.Find(_sequence)!.Status);
    }

    private void Command(uint method, string key, ReadOnlyMemory<byte> arguments)
    {
        var id = new CommandId(Session, 1, ++_sequence);
        Apply(LogEntry.Command(new Call(1, 1, "Tally", method, false, Consistency.Linearizable, id, 0, 1, 1, key, arguments), default));
    }
}
