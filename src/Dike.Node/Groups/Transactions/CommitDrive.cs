using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups.Transactions;

/// <summary>A coordinator has committed, and must remember that until all others have.</summary>
internal sealed class CommitDrive(PreparedTransaction transaction) : Drive(transaction)
{
    private const long Told = UnderWay - 1;

    private readonly long[] _dueMs = new long[transaction.Others.Length];
    private int _untold = transaction.Others.Length;

    // Only the first call to each group is direct.
    private bool _isDirect = true;

    public bool IsDone => _untold == 0;

    /// <summary>Whether it waits for the next <see cref="ForgetAll"/>.</summary>
    public bool IsListed { get; set; }

    public override TransactionMessage? Advance(TransactionId decidedBelow, long nowMs, GroupOutputs outputs)
    {
        for (int part = 0; part < _dueMs.Length; part++)
        {
            if (_dueMs[part] <= nowMs)
            {
                _dueMs[part] = UnderWay;
                var finish = new FinishPart(Transaction.Id, decidedBelow, IsCommitted: true);
                outputs.Calls.Add(new TransactionCall(Transaction.Id, part, Transaction.Others[part].Address, finish)
                {
                    DirectTimeoutMs = _isDirect ? TransactionJob.PatienceMs : 0,
                });
            }
        }

        _isDirect = false;
        return null;
    }

    public override void Answered(TransactionCall call, StoredResult result, long nowMs, GroupOutputs outputs)
    {
        if (call.Message is not FinishPart { IsCommitted: true } || _dueMs[call.Part] == Told)
        {
            return;
        }

        if (result.Status == CallStatus.Done)
        {
            (_dueMs[call.Part], _untold) = (Told, _untold - 1);
        }
        else if (call.DirectTimeoutMs > 0)
        {
            _dueMs[call.Part] = 0;
        }
        else
        {
            _dueMs[call.Part] = nowMs + TransactionJob.PatienceMs;
            ReportStuck(call, result, outputs);
        }
    }
}
