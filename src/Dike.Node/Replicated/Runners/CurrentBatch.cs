using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>The batch that is being applied, and the rings that it has reached. In a shared log, one entry may change several.</summary>
internal sealed class CurrentBatch(LogProgress log)
{
    // The rings that the batch has reached, and those that the current entry has reached besides that of the batch.
    private readonly List<AppliedRing> _entered = [];
    private readonly List<AppliedRing> _joined = [];
    private BatchHeader _header;
    private EntryBatch? _batch;

    public void Begin(EntryBatch batch, in BatchHeader header, AppliedRing ring)
    {
        (_batch, _header) = (batch, header);
        _entered.Add(ring);
    }

    /// <inheritdoc cref="AppliedRing.Join"/>
    public ApplyContext Join(AppliedRing ring, in ApplyContext at)
    {
        Invariant.Require(
            _batch is not null && at.Slot == log.Applied + 1 && !ring.IsAway, $"ring '{ring.Description.Ring}' joins slot {at.Slot}");
        BatchHeader header = _header;
        if (header.Hosted is { } hosted && hosted.Group != ring.Description.Group.Value)
        {
            RingTerms terms = hosted.TermsOf(ring.Description.Group.Value);
            header = header with { Settings = terms.Settings, Indexes = terms.Indexes };
            if (!_entered.Contains(ring))
            {
                _entered.Add(ring);
                ring.Enter(_batch, header, at.Slot, ring.Version.Number);
            }

            if (ring.States.Applying != at.Slot)
            {
                _joined.Add(ring);
                ring.BeginSlot(at.Slot);
            }
        }

        int version = header.Hosted is null ? at.Version : ring.Version.Number;
        return new ApplyContext(header with { MaxTimers = header.MaxTimers - ring.Transactions.Timers }, version, at.Slot, log.LogTime);
    }

    /// <summary>Takes the warnings of the rings that the entry has joined.</summary>
    public void TakeWarnings(Holder holder, ApplyOutputs outputs)
    {
        foreach (AppliedRing joined in _joined)
        {
            joined.TakeWarnings(holder, outputs);
        }
    }

    public void EndEntry()
    {
        _joined.ForEach(static joined => joined.Trim());
        _joined.Clear();
    }

    public void End()
    {
        _entered.ForEach(static entered => entered.Leave());
        _entered.Clear();
        _batch = null;
    }
}
