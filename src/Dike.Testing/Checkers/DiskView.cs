using System.Collections.Immutable;
using System.Globalization;
using Dike.Paxos;

namespace Dike.Testing.Checkers;

/// <summary>What a replica's durable records say, kept by somebody who shares no code with those who read them in production.</summary>
internal sealed class DiskView
{
    /// <summary>The slots at which a batch of the log ends: a log that goes on behind a snapshot without a batch ending there is another one.</summary>
    private readonly SortedSet<long> _ends = [];

    // The last configuration in which it has given up its vote.
    private ConfigurationId _lostIn;
    private bool _isLossUntold;

    /// <summary>Whether it has promised where it may have promised something else before.</summary>
    public bool VotesTwice => Promised != Ballot.None && Configuration.CompareTo(_lostIn) <= 0;

    public ConfigurationId Configuration { get; private set; } = ConfigurationId.First;

    public Ballot Promised { get; private set; }

    public Ballot Accepted { get; private set; }

    public bool HasSnapshot { get; private set; }

    public Slot Last { get; private set; }

    public Slot Decided { get; private set; }

    /// <summary>How far the log was accepted in <see cref="Accepted"/>: what is only learned as decided is no vote.</summary>
    private Slot Voted { get; set; }

    public void Apply(LogWrite write)
    {
        HasSnapshot |= write is SnapshotWrite;
        switch (write)
        {
            case PromiseWrite promise:
                Promised = promise.Promised;
                break;
            case AcceptWrite accept:
                Voted = Write(Last, accept.Batches);
                break;
            case SyncWrite sync:
                Promised = Accepted = sync.Accepted;
                Voted = Write(sync.Keep, sync.Batches);
                break;
            case DecidedWrite decided:
                Decided = decided.Decided;
                break;
            case LearnWrite learn:
                Decided = Write(Decided, learn.Batches);
                break;
            case ConfigurationWrite enter:
                Configuration = enter.Configuration;
                Promised = Accepted = Ballot.None;
                Write(Decided, []);
                Voted = Slot.None;
                break;
            case CheckpointWrite { IsWhole: true } checkpoint when checkpoint.Last > Last:
                // The planned end of a replica whose entries were in memory only. What it accepted below its promise was a vote then; written now it is none.
                Write(checkpoint.State.Snapshot?.Slot ?? Slot.None, [.. checkpoint.State.Log]);
                Decided = checkpoint.State.Decided;
                Voted = Accepted == Promised ? Last : Voted;
                break;
            case SnapshotWrite snapshot when snapshot.Snapshot.Slot > Decided:
                Decided = snapshot.Snapshot.Slot;
                Last = _ends.Contains(Decided.Value) ? Last : Decided;
                break;
        }
    }

    /// <summary>The first record of a split's child: a member that has everything through its snapshot, and has not voted.</summary>
    public void Inherit(RecoveredState state)
    {
        Configuration = state.Configuration;
        HasSnapshot = true;
        Last = state.Last;
        Decided = state.Decided;
    }

    /// <summary>A damaged journal was started anew with this state. Whatever votes in it must be all that the records said; the configuration must be theirs in any case.</summary>
    public void Salvage(RecoveredState state)
    {
        if (!state.IsVoter)
        {
            (_lostIn, _isLossUntold) = (Configuration, true);
            (Promised, Accepted, Voted, Decided) = (Ballot.None, Ballot.None, Slot.None, state.Decided);
            _ends.Clear();
            Write(state.Snapshot?.Slot ?? Slot.None, [.. state.Log]);
        }
    }

    /// <summary>What is left when the replica is deleted: it must never again vote where it has voted.</summary>
    public DiskView Reset(ConfigurationId configuration) =>
        new() { Configuration = configuration, _lostIn = Promised == Ballot.None ? _lostIn : Configuration };

    /// <summary>Whether it has given up its vote since this was asked last.</summary>
    public bool TakeLoss()
    {
        bool isUntold = _isLossUntold;
        _isLossUntold = false;
        return isUntold;
    }

    /// <summary>What a start has found otherwise than these records say, or null.</summary>
    public string? Difference(RecoveredState found) =>
        (Promised, Accepted, Configuration, Last) == (found.Promised, found.Accepted, found.Configuration, found.Last)
            ? null
            : $"the disk held {this}, recovery says promised {found.Promised}, accepted {found.Accepted} through {found.Last} in {found.Configuration}";

    /// <summary>Notes batches behind <paramref name="keep"/>, in the place of what was there.</summary>
    /// <returns>Where the log ends now.</returns>
    private Slot Write(Slot keep, ImmutableArray<EntryBatch> batches)
    {
        _ends.RemoveWhere(end => end > keep.Value);
        foreach (EntryBatch batch in batches)
        {
            _ends.Add(batch.Last.Value);
        }

        return Last = batches.IsEmpty ? keep : batches[^1].Last;
    }

    public DurableVote ToVote() => new(new Epoch(Configuration, Promised), new Epoch(Configuration, Accepted), Voted, Decided);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"promised {Promised}, accepted {Accepted} through {Last} in {Configuration}");
}
