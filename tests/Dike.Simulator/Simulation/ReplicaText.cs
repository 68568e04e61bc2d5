using System.Collections.Immutable;
using System.Globalization;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;

namespace Dike.Testing.Simulation;

/// <summary>What replicas say to each other and write down, in words short enough to read thousands of them: configurations as <c>c2</c>, ballots as <c>5.0.3</c>, batches by their slots.</summary>
internal static class ReplicaText
{
    /// <summary>The name of a kind of message by its ordinal on the wire.</summary>
    public static string KindOf(long ordinal) => Enum.IsDefined((GroupMessageKind)ordinal) ? $"{(GroupMessageKind)ordinal}" : $"{(MessageKind)ordinal}";

    /// <summary>One message with its addresses.</summary>
    public static string Of(PeerEnvelope envelope) => Text(
        $"group {envelope.Group.Value} {envelope.From}->{envelope.To} {(envelope.Message is { } message ? Of(message) : Of(envelope.Own!))}");

    /// <summary>A record of a log.</summary>
    public static string Of(LogWrite write) => write switch
    {
        PromiseWrite promise => Text($"c{write.Configuration} promise of {promise.Promised}"),
        AcceptWrite accept => Text($"c{write.Configuration} accepts in {accept.Accepted}{Of(accept.Batches)}"),
        SyncWrite sync => Text($"c{write.Configuration} accepts in {sync.Accepted}, keeps through {sync.Keep}{Of(sync.Batches)}"),
        DecidedWrite decided => Text($"c{write.Configuration} decided {decided.Decided}"),
        ConfigurationWrite entered => Text(
            $"{(entered.IsVoter ? "voter" : "learner")} {entered.Self} in c{write.Configuration} of {string.Join(", ", entered.Members.Select(member => Text($"{member.Id}@{member.Node}")))}"),
        LearnWrite learned => Text($"c{write.Configuration} learns{Of(learned.Batches)}"),
        CheckpointWrite checkpoint => Text($"c{write.Configuration} checkpoint through {checkpoint.Last}{(checkpoint.IsWhole ? " with its log" : "")}"),
        SnapshotWrite snapshot => Text($"c{write.Configuration} snapshot {snapshot.Snapshot.Slot}"),
        RepairWrite repair => Text($"c{write.Configuration} gets back {repair.Batch.First}..{repair.Batch.Last}"),
        _ => write.ToString(),
    };

    /// <summary>A batch with its commands.</summary>
    public static string Of(EntryBatch batch) => batch.Kind switch
    {
        EntryKind.Commands => Text($"{batch.First}..{batch.Last}: {string.Join(", ", BatchCodec.Decode(batch.Payload).Entries.Select(Of))}"),
        EntryKind.StopSign => Text($"{batch.First}: stop-sign, {StopSign.Of(batch)}"),
        _ => Text($"{batch.First}: {batch.Kind}"),
    };

    private static string Of(PeerMessage message) => $"{message.Kind} c{message.Configuration}" + message switch
    {
        Prepare prepare => Text($" {prepare.Ballot}"),
        Promise promise => Text($" {promise.Ballot}, accepted {promise.AcceptedBallot} through {promise.Last}, decided {promise.Decided}{(promise.Faulty > Slot.None ? Text($", lost {promise.Faulty}") : "")}"),
        PullLog pull => Text($" {pull.Ballot} after {pull.After}"),
        LogChunk chunk => Text($" {chunk.Ballot} after {chunk.After}{Of(chunk.Batches)} of {chunk.Last}"),
        AcceptSync sync => Text($" {sync.Ballot} session {sync.Session}, keep {sync.Keep}{Of(sync.Batches)}, decided {sync.Decided}"),
        Accept accept => Text($" {accept.Ballot} {accept.Session}/{accept.Sequence}{Of(accept.Batches)}, decided {accept.Decided}"),
        Accepted accepted => Text($" {accepted.Ballot} session {accepted.Session} through {accepted.Last}, decided {accepted.Decided}"),
        Decide decide => Text($" {decide.Ballot} {decide.Session}/{decide.Sequence} {decide.Decided}"),
        Refuse refuse => Text($" {refuse.Asked}, promised {refuse.Promised}"),
        AskPrepare ask => Text($" promised {ask.Promised}"),
        ConfirmRead confirm => Text($" {confirm.Ballot} round {confirm.Round}{(confirm.LeaseMs > 0 ? $" for a lease of {confirm.LeaseMs} ms" : "")}"),
        ReadConfirmed confirmed => Text($" {confirmed.Ballot} round {confirmed.Round}{(confirmed.IsGranted ? " with a lease" : "")}"),
        Probe probe => Text($" promised {probe.Promised}"),
        ProbeAnswer answer => Text($" promised {answer.Promised}, accepted {answer.AcceptedBallot} through {answer.Last}, follows {answer.Followed}{(answer.IsAlive ? "" : ", which is gone")}"),
        HandOver handOver => Text($" {handOver.Ballot} to {handOver.To}"),
        AskDecided ask => Text($" {ask.Ballot} session {ask.Session} round {ask.Round}"),
        DecidedIs decided => Text($" {decided.Ballot} round {decided.Round}: {decided.Through}"),
        Learn learn => Text($" after {learn.After}"),
        LearnChunk chunk => Text($" after {chunk.After}{Of(chunk.Batches)}, decided {chunk.Decided}, leader {chunk.Leader}"),
        OfferSnapshot offer => Text($" {offer.Ballot} of {offer.Snapshot.Slot}"),
        Superseded superseded => Text($" after c{superseded.Asked}"),
        AskRepair ask => Text($" {ask.First}"),
        Repair repair => Text($" {repair.Batch.First}..{repair.Batch.Last}"),
        _ => "",
    };

    private static string Of(GroupMessage message) => $"{message.Kind}" + message switch
    {
        SnapshotBlockAsked asked => Text($" {asked.Slot}: {asked.Count} from {asked.First}"),
        SnapshotBlocks blocks => Text($" {blocks.Slot}: {blocks.Blocks.Length} from {blocks.First}"),
        HashReport report => Text($" {report.Checkpoint.Slot}"),
        Invite invite => Text($" {invite.Here.Id}@{invite.Here.Node} to c{invite.Configuration}"),
        _ => "",
    };

    private static string Of(ImmutableArray<EntryBatch> batches) => batches.IsEmpty ? "" : Text($" [{batches[0].First}..{batches[^1].Last}]");

    private static string Of(LogEntry entry) => entry.Kind switch
    {
        LogEntryKind.Command => Text($"{SimulatedCalls.NameOf(entry.Method)}('{entry.Key}') {entry.CommandId}"),
        LogEntryKind.RaiseVersion => Text($"version {entry.VersionBefore} -> {entry.Version}"),
        LogEntryKind.SkipSlot => Text($"skips slot {entry.SkippedSlot}"),
        _ => Text($"{entry.Kind} {entry.Number}"),
    };

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
