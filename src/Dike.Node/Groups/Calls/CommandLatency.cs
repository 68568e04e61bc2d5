using Dike.Inspection;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Times clients' commands and transactions from their arrival until their handlers have run. A wait for a lock counts. A wait for a deferred
/// reply does not, because the application chooses its length.
/// </summary>
internal sealed class CommandLatency(AppliedRing applier)
{
    private readonly Dictionary<CommandId, (uint Method, long ArrivedAt)> _waiting = [];

    /// <param name="applied">What an entry has brought.</param>
    /// <param name="pending">The call, if it has waited for that entry's slot.</param>
    public void Applied(in AppliedCommand applied, PendingCommand? pending)
    {
        if (applied.Result is not { Status: var status })
        {
            return;
        }

        if (status != CallStatus.Waiting && _waiting.Count > 0 && _waiting.Remove(applied.CommandId, out (uint Method, long ArrivedAt) waited))
        {
            End(waited.Method, waited.ArrivedAt, status);
        }
        else if (applied.Admission == Admission.Execute && pending is { Call.Purpose: CallPurpose.Application or CallPurpose.Transaction })
        {
            if (status == CallStatus.Waiting)
            {
                _waiting[applied.CommandId] = (pending.Call.Method, pending.ArrivedAt);
            }
            else
            {
                End(pending.Call.Method, pending.ArrivedAt, status);
            }
        }
    }

    /// <summary>This replica may never apply the entries that end the waits.</summary>
    public void Forget() => _waiting.Clear();

    private void End(uint method, long arrivedAt, CallStatus status)
    {
        if (method == TransactionPart.Tag)
        {
            applier.Activity?.Count(TransactionPart.Command, HandlerKind.Transaction, null, status, arrivedAt);
        }
        else
        {
            applier.Activity?.Time(applier.Contract.Find(method)!, arrivedAt);
        }
    }
}
