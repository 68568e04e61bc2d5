using System.Buffers.Binary;
using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>
/// Turns a client's wish for a ring into a command to the directory's group. What this node can refuse by itself (a machine it does not know) is refused
/// before anything is changed; everything else is decided by the directory, alike on all nodes.
/// </summary>
internal sealed class RingRequests(
    ShardQueue queue, StateMachineCollection machines, LocalNode local, Func<CreateRing, Task<RingCreated?>>? refuse)
{
    public void Begin(IAnswerSink sink, CreateRing request)
    {
        if (machines.Find(request.Machine) is null)
        {
            string known = machines.Names.Count == 0 ? "none" : string.Join(", ", machines.Names);
            string reason = $"Node '{local.Identity.Name}' knows no machine '{request.Machine}' (registered: {known}). Register its class on every node: options.StateMachines.Add<T>().";
            sink.Answer(new RingCreated(request.Correlation, CallStatus.Rejected, Outcome.NotApplied, "unknown-machine", reason));
            return;
        }

        if (local.Exchanger?.Maps.Current is { } map && map.Layout.ClusterId != local.DurableClusterId)
        {
            sink.Answer(new RingCreated(request.Correlation, CallStatus.NoQuorum, Outcome.NotApplied, "", "The recovered cluster is starting."));
            return;
        }

        if (request.Name == SharedLogType.WireName || request.Name.StartsWith(SharedLogType.WireName + ".", StringComparison.Ordinal))
        {
            string reason = $"The name '{request.Name}' is reserved for shared logs. Choose another.";
            sink.Answer(new RingCreated(request.Correlation, CallStatus.Rejected, Outcome.NotApplied, "bad-ring", reason));
            return;
        }

        if (machines.ProcedureRings.RefuseCreation(request.Name, request.Machine, request.Partitions) is { } limit)
        {
            sink.Answer(new RingCreated(request.Correlation, CallStatus.Rejected, Outcome.NotApplied, ProcedureRings.Code, limit));
            return;
        }

        // A new cluster gets its map within moments.
        if (LogOf(request) is not null && local.Exchanger?.Maps.Current is null)
        {
            sink.Answer(new RingCreated(request.Correlation, CallStatus.NoQuorum, Outcome.NotApplied, "", "This node has no cluster map yet."));
            return;
        }

        if (CreateAsync(sink, request) is { IsFaulted: true } failed)
        {
            failed.GetAwaiter().GetResult();
        }
    }

    /// <summary>False only in a test that writes the logs of an old release.</summary>
    private bool CanShare => (local.Features.LoggedLevel ?? local.Features.Active) >= FeatureLevels.SharedLogs;

    private string? LogOf(CreateRing request) => CanShare && request.Partitions == 1 ? machines.LogOf(request.Name, request.Machine) : null;

    private async Task CreateAsync(IAnswerSink sink, CreateRing request)
    {
        if (refuse is not null && await refuse(request).ConfigureAwait(false) is { } refusal)
        {
            sink.Answer(refusal);
            return;
        }

        // This node's clock may be wrong: then the directory says from when on a session may start, and the second one starts there.
        Post(sink, request, local.Platform.UtcTicks, start => Post(sink, request, start, null));
    }

    private void Post(IAnswerSink sink, CreateRing request, long start, Action<long>? repeat)
    {
        // The command is idempotent by the ring's name, so each request may have a session of its own: a retry finds the ring.
        var id = new CommandId(start, local.Platform.NextRandom(), 1);
        string? log = local.Exchanger?.Maps.Current is not null ? LogOf(request) : null;
        if (queue.PostCall(MakeCall(sink, request, local.Membership!, local.Roster!.Current, id, repeat, log)) is { } limit)
        {
            sink.Answer(new RingCreated(request.Correlation, ShardQueue.StatusOf(limit), Outcome.NotApplied, "", limit));
        }
    }

    /// <summary>The command to the directory that creates the ring; its answer goes to whoever asked.</summary>
    /// <param name="sink">Who asked.</param>
    /// <param name="request">What for.</param>
    /// <param name="membership">The cluster.</param>
    /// <param name="incarnations">The incarnation of each of its members that counts now.</param>
    /// <param name="id">The id of the command.</param>
    /// <param name="repeat">Sends the request again in a session that starts at a time that the directory takes; null if a refused session is to be the answer.</param>
    /// <param name="log">The log that the ring shares, or null.</param>
    public static CallReceived MakeCall(
        IAnswerSink sink, CreateRing request, ClusterMembership membership, ImmutableArray<ulong> incarnations, CommandId id,
        Action<long>? repeat = null, string? log = null)
    {
        var recorder = new CallRecorder();
        List<string> nodes = [.. membership.Members.Select(member => member.Node)];
        var directory = recorder.DirectoryMachine(DirectoryMachine.WireName);
        _ = log is null
            ? directory.CreateRingAsync(request.Name, request.Machine, request.Partitions, request.Replicas, nodes, [.. incarnations])
            : directory.ShareRingAsync(request.Name, request.Machine, log, request.Replicas);
        var call = new Call(
            request.Correlation,
            GroupId.Directory.Value,
            DirectoryMachine.WireName,
            recorder.Method.Tag,
            false,
            Consistency.Linearizable,
            id,
            0,
            1,
            request.TimeoutMs,
            DirectoryMachine.WireName,
            recorder.Arguments);
        return new CallReceived(new CallTicket(new RingSink(sink, request.Correlation, repeat), request.Correlation) { Budget = sink.Budget }, call);
    }

    /// <summary>Gives the directory's answer to whoever asked for the ring.</summary>
    private sealed class RingSink(IAnswerSink asker, long correlation, Action<long>? repeat) : IAnswerSink
    {
        public void Answer(Frame answer)
        {
            var result = (CallResult)answer;
            if (repeat is not null && result is { Status: CallStatus.SessionExpired, Value.Length: sizeof(long) })
            {
                repeat(BinaryPrimitives.ReadInt64LittleEndian(result.Value.Span));
                return;
            }

            asker.Answer(new RingCreated(correlation, result.Status, result.Outcome, result.Code, result.Message));
        }
    }
}
