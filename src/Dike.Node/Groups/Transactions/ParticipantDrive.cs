using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>A participant has voted, and may not give up by itself. If it hears nothing, it asks its coordinator.</summary>
internal sealed class ParticipantDrive(PreparedTransaction transaction, long sinceMs) : Drive(transaction)
{
    private long _dueMs = sinceMs + TransactionJob.PatienceMs;
    private bool _hasAsked;
    private bool _isOrphan;

    /// <summary>Another transaction waits for this attempt, which may in turn wait for that one at its coordinator. So it asks at once.</summary>
    public void Wound() => _dueMs = _hasAsked ? _dueMs : 0;

    public override TransactionMessage? Advance(TransactionId decidedBelow, long nowMs, GroupOutputs outputs)
    {
        TransactionId id = Transaction.Id;
        if (_isOrphan)
        {
            return new FinishPart(id, new TransactionId(id.Group, 0, 0), IsCommitted: false);
        }

        if (_dueMs <= nowMs)
        {
            // An attempt that its coordinator's log does not know may still commit, so a query would prove nothing.
            (_dueMs, _hasAsked) = (UnderWay, true);
            outputs.Calls.Add(new TransactionCall(id, 0, Transaction.Address, id.IsAttempt ? new AbandonTransaction(id) : new AskCoordinator(id)));
        }

        return null;
    }

    public override void Answered(TransactionCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        _isOrphan |= result is { Status: CallStatus.Done, Value.Span: [0] };
        _dueMs = nowMs + TransactionJob.PatienceMs;
        ReportStuck(call, result, outputs);
    }
}
