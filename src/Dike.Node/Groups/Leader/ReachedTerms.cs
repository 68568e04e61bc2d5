using Dike.Node.Replicated;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Collects the settings and indexes of the other rings whose commands a batch of a shared log may run. A ring that it leaves out would run
/// them without either. Owned by the <see cref="Proposer"/>.
/// </summary>
internal sealed class ReachedTerms(AppliedRing applier, GroupOptions options)
{
    private readonly Dictionary<string, RingTerms> _terms = new(StringComparer.Ordinal);
    private readonly List<RingTerms> _reached = [];
    private HostedBatch? _last;
    private int _changes = -1;
    private int _bytes;

    /// <summary>A new batch begins.</summary>
    public void Clear()
    {
        _reached.Clear();
        if (_changes == applier.Rings.Changes)
        {
            return;
        }

        _changes = applier.Rings.Changes;
        _terms.Clear();
        foreach (AppliedRing other in applier.Ring is null ? [] : applier.Rings.Hosted)
        {
            var terms = new RingTerms(other.Ring!.Group, options.SettingsOf(other.Contract.Name), other.Type.LimitedIndexes);
            if (other != applier && (terms.Settings ?? terms.Indexes) is not null)
            {
                _terms[other.Description.Ring] = terms;
            }
        }
    }

    /// <param name="entry">An entry of the batch.</param>
    /// <param name="pending">Its call, or null.</param>
    /// <returns>The bytes by which the header has grown.</returns>
    public int Add(in LogEntry entry, PendingCommand? pending)
    {
        _bytes = 0;
        if (_reached.Count < _terms.Count)
        {
            Reach(entry, pending);
        }

        return _bytes;
    }

    public HostedBatch Describe(HostedRing ring)
    {
        if (_last is null || !_last.Others.SequenceEqual(_reached))
        {
            _last = new HostedBatch(ring.Group, [.. _reached]);
        }

        return _last;
    }

    private void Reach(in LogEntry entry, PendingCommand? pending)
    {
        // Any command may claim a unique value.
        Reach(UniqueContract.Name);
        if (entry is { Kind: LogEntryKind.Command, Method: not TransactionPart.Tag })
        {
            foreach (ProcedureUse use in applier.Contract.FindProcedure(entry.Method)?.Uses ?? [])
            {
                Reach(use.Machine.Name);
            }
        }
        else if (pending is { Plan: SingleEntry, Command: BeginTransaction transaction })
        {
            foreach (TransactionPart part in transaction.Parts)
            {
                Reach(part.Address.Ring);
            }
        }
        else if (entry is { Kind: LogEntryKind.Leader, Arguments.Span: [(byte)SystemCommandKind.Resume, ..] })
        {
            // What waits for a lock may be a transaction with any ring.
            foreach (AppliedRing other in applier.Rings.Hosted)
            {
                Reach(other.Description.Ring);
            }
        }
        else
        {
            // A timer or a message may run any procedure of the ring.
            foreach (MachineContract machine in applier.Contract.ReachedMachines)
            {
                Reach(machine.Name);
            }
        }
    }

    private void Reach(string ring)
    {
        if (_terms.TryGetValue(ring, out RingTerms terms) && !_reached.Contains(terms))
        {
            _reached.Add(terms);
            _bytes += HostedBatch.BytesOf(terms);
        }
    }
}
