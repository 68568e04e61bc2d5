using Dike.Client;
using Dike.Node.Diagnostics;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>Starts a client call. <paramref name="end"/> gets its answer or its error, once.</summary>
internal delegate void BeginCall(KeyedRequest request, Action<Frame?, Exception?> end);

/// <summary>Sends a group's transaction messages to other groups through a client, which finds leaders and retries.</summary>
internal sealed class GroupCaller(BeginCall begin, TimeSpan callerTimeout, ShardQueue queue, NodeTelemetry telemetry)
{
    public void Call(GroupId from, GroupCall call)
    {
        GroupAddress to = call.To;
        var request = new KeyedRequest(to.Ring, to.Machine, call.Method, Consistency.Linearizable, to.Key, call.Message.Encode(), null)
        {
            // Half of a caller's, who then hears that its transaction was aborted, and not that nobody knows.
            Timeout = callerTimeout / 2,
            TakesRefusals = true,
            Extras = call.Message is PreparePart part && telemetry.TraceOf(from.Value, part.CommandId) is { } trace ? new() { Trace = trace } : null,
        };
        begin(request, (answer, error) =>
            queue.Post(new GroupCallEnded(from, call, error is null ? ResultOf((CallResult)answer!) : ResultOf(error, to))));
    }

    private static StoredResult ResultOf(CallResult answer) => new(answer.Status, answer.Slot, answer.Code, answer.Message, answer.Value, false);

    // What the error says of its outcome is true of this one call, and would mislead whoever reads it of the transaction.
    private static StoredResult ResultOf(Exception error, GroupAddress to) => error is ContractMismatchException
        ? new StoredResult(CallStatus.ContractMismatch, 0, "", error.Message, default, false)
        : StoredResult.Aborted(Slot.None, $"{to} gave no answer: {(error as DikeException)?.Code.ToString() ?? error.Message}");
}
