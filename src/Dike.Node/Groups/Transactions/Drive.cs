using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>How far a leader has come with one phase of one transaction.</summary>
internal abstract class Drive(PreparedTransaction transaction)
{
    /// <summary>The due time of a call whose answer is awaited.</summary>
    protected const long UnderWay = long.MaxValue;

    private bool _isReported;

    public PreparedTransaction Transaction { get; } = transaction;

    /// <summary>Until this slot is applied, the table does not show what is left to do.</summary>
    public Slot ProposedThrough { get; set; }

    /// <summary>Makes the calls that are due.</summary>
    /// <returns>The entry that ends the phase, or null.</returns>
    public abstract TransactionMessage? Advance(TransactionId decidedBelow, long nowMs, GroupOutputs outputs);

    /// <summary>The call may be that of an earlier phase or term.</summary>
    public abstract void Answered(TransactionCall call, StoredResult result, long nowMs, GroupOutputs outputs);

    protected void ReportStuck(TransactionCall call, StoredResult result, GroupOutputs outputs)
    {
        if (result.Status != CallStatus.Done && !_isReported)
        {
            _isReported = true;
            outputs.StuckTransactions.Add($"The transaction {call.Id} keeps keys locked until {call.To} answers: {result.Message}");
        }
    }
}
