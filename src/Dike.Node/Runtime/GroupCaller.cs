using Dike.Client;
using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>Starts a client call. <paramref name="end"/> gets its answer or its error, once.</summary>
internal delegate void BeginCall(KeyedRequest request, Action<Frame?, Exception?> end);

/// <summary>Sends a group's calls to other groups through a client, which finds leaders and retries.</summary>
internal sealed class GroupCaller(
    BeginCall begin, TimeSpan callerTimeout, ShardQueue queue, NodeTelemetry telemetry, StateMachineCollection machines, UniqueWorker? unique)
{
    public void Call(GroupId from, GroupCall call)
    {
        if (call is UniqueCall work)
        {
            _ = RunAsync(from, work);
            return;
        }

        GroupAddress to = call.To;
        ReadOnlyMemory<byte> arguments = call.Encode();
        bool isQuestion = CallPurposes.Of(TransactionPart.Tag, arguments.Span) == CallPurpose.GroupQuestion;
        MethodContract method = isQuestion ? TransactionPart.Question : TransactionPart.Command;
        var request = new KeyedRequest(to.Ring, to.Machine, method, Consistency.Linearizable, to.Key, arguments, null)
        {
            // Half of a caller's, who then hears that its transaction was aborted, and not that nobody knows.
            Timeout = callerTimeout / 2,
            HasClientTimeout = true,
            TakesRefusals = true,
            Extras = telemetry.TraceOf(from.Value, call.Origin) is { } trace ? new() { Trace = trace } : null,
        };
        begin(WithPlan(request, call), (answer, error) =>
        {
            StoredResult result = error is null ? ResultOf((CallResult)answer!) : ResultOf(error, call);
            if (call is DeliveryCall && result.Status != CallStatus.Done)
            {
                string kind = error?.GetType().FullName ?? "refused";
                NodeMetrics.FailedDeliveries.Add(1, telemetry.Tag, new(Instrumentation.RingTag, to.Ring), new(Instrumentation.ErrorTag, kind));
            }

            queue.Post(new GroupCallEnded(from, call, result));
        });
    }

    private async Task RunAsync(GroupId from, UniqueCall call) =>
        queue.Post(new GroupCallEnded(from, call, await unique!.RunAsync(call).ConfigureAwait(false)));

    /// <summary>Lets the client convert a part for a participant of another build. If it cannot, the mismatch is a vote against.</summary>
    private KeyedRequest WithPlan(KeyedRequest request, GroupCall call)
    {
        if (call is not TransactionCall { Message: PreparePart part, Layout: string layout }
            || MachineCalls.Of(layout, request.Machine, machines.Find(request.Machine)) is not { } own)
        {
            return request;
        }

        // A build that extends this one may have logged a command that is unknown here. It travels as it is.
        KeyedRequest[] commands =
        [
            .. part.Steps.Select(step => own.Find(step.Method) is { } method
                ? request with { Key = step.Key, Arguments = step.Arguments, Method = method, Schema = own.Schema }
                : request with { Key = step.Key, Arguments = step.Arguments, Method = request.Method with { Tag = step.Method } }),
        ];
        return request with { Plan = new TransactionPlan(commands, null, stepOf => (part with { Steps = [.. commands.Select(stepOf)] }).Encode()) };
    }

    private static StoredResult ResultOf(CallResult answer) => new(answer.Status, answer.Slot, answer.Code, answer.Message, answer.Value, false);

    // What the error says of its outcome is true of this one call, and would mislead whoever reads it of the transaction.
    private static StoredResult ResultOf(Exception error, GroupCall call) => error is ContractMismatchException
        ? new StoredResult(CallStatus.ContractMismatch, 0, "", error.Message, default, false)
        : call is DeliveryCall && error is DikeException { Code: var code }
            ? StoredResult.Aborted(Slot.None, $"There is no answer from {call.To} ({code}). See 'dike status'.")
        : StoredResult.Aborted(Slot.None, $"{call.To} gave no answer: {(error as DikeException)?.Code.ToString() ?? error.Message}");
}
