using System.IO.Hashing;
using Dike.Node.Groups.Messages;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>The second half of a <see cref="SnapshotFetch"/> of a head: asks for a page of records, has it written, and asks for the next.</summary>
internal sealed class RecordFetch(WriteRecords first, int resendTicks)
{
    private readonly WriteRecords _template = first;
    private WriteRecords? _unsent = first;
    private RecordsAsked? _question;
    private ReplicaId _asked;
    private int _ticks;
    private int _turn;

    public bool IsComplete { get; private set; }

    public void Tick()
    {
        if (_asked != ReplicaId.None && ++_ticks >= resendTicks)
        {
            (_asked, _turn) = (ReplicaId.None, _turn + 1);
        }
    }

    /// <returns>The donor that was asked just now, or null.</returns>
    public ReplicaId? Advance(List<ReplicaId> donors, bool mayAsk, GroupOutputs outputs)
    {
        if (_unsent is not null)
        {
            outputs.SnapshotRequests.Add(_unsent);
            _unsent = null;
        }

        if (_question is null || !mayAsk || donors.Count == 0 || donors.Contains(_asked))
        {
            return null;
        }

        (_asked, _ticks) = (donors[_turn % donors.Count], 0);
        outputs.GroupSends.Add((_asked, _question));
        return _asked;
    }

    /// <summary>A page that is late, repeated or damaged changes nothing.</summary>
    public void Receive(RecordPage page)
    {
        if (_question?.IsSameAs(page.Asked) == true && XxHash3.HashToUInt64(page.Block.Bytes.Span) == page.Block.Checksum)
        {
            (_unsent, _question, _asked) = (_template with { Page = page }, null, ReplicaId.None);
        }
    }

    public void Written(RecordsAsked? next)
    {
        Invariant.Require(_question is null && _unsent is null && !IsComplete, $"no page of {_template.Head} was being written");
        (_question, IsComplete) = (next, next is null);
    }
}
