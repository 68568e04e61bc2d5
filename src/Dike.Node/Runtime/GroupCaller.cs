using Dike.Client;
using Dike.Node.Groups;
using Dike.Node.Groups.Transactions;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>
/// Brings what the groups of this node have to say to other groups there, as any caller would: the client finds leaders and repeats. It is one of its own, so that the limits and sessions of the
/// application's calls are not those of transactions.
/// </summary>
internal sealed class GroupCaller(NodeParts parts, Guid clusterId) : IAsyncDisposable
{
    private const int MaxInFlight = 65_536;

    private readonly DikeClient _client = OwnClients.Create(parts.Options, parts.Addresses.Find(parts.Files.Identity.Name), () => clusterId, MaxInFlight);

    public void Call(GroupId from, GroupCall call) => _ = CallAsync(from, call);

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private async Task CallAsync(GroupId from, GroupCall call)
    {
        StoredResult result;
        try
        {
            var request = new KeyedRequest(call.To.Ring, call.To.Machine, call.Method, Consistency.Linearizable, call.To.Key, call.Message.Encode(), null)
            {
                // Half of a caller's, who then hears that its transaction was aborted, and not that nobody knows.
                Timeout = parts.Options.Client.Timeout / 2,
                TakesRefusals = true,
            };
            var answer = (CallResult)await _client.CallAsync(request).ConfigureAwait(false);
            result = new StoredResult(answer.Status, answer.Slot, answer.Code, answer.Message, answer.Value, false);
        }
        catch (Exception error) when (error is DikeException or DikeCanceledException or ArgumentException or ObjectDisposedException)
        {
            // What the error says of its outcome is true of this one call, and would mislead whoever reads it of the transaction.
            result = error is ContractMismatchException
                ? new StoredResult(CallStatus.ContractMismatch, 0, "", error.Message, default, false)
                : StoredResult.Aborted(Slot.None, $"{call.To} gave no answer: {(error as DikeException)?.Code.ToString() ?? error.Message}");
        }

        parts.Queue.Post(new GroupCallEnded(from, call, result));
    }
}
