using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>A job whose state lasts for one term: while this replica leads in one ballot, with the same tables.</summary>
internal abstract class TermJob<TTerm>(Replica replica, AppliedRing applier, Proposer proposer) : LeaderJob
    where TTerm : class
{
    /// <summary>No caller waits for a job's progress, so much of it shares one entry.</summary>
    private const int LogEveryMs = 50;

    private (ConfigurationId, Ballot) _epoch;
    private Slot _inherited;
    private RecordTable? _tables;
    private TTerm? _term;
    private long _nextLogMs;

    /// <summary>Whether it leads and has applied what earlier leaders logged, so that its tables lack no work.</summary>
    public bool HasCaughtUp => IsInEpoch && applier.Applied >= _inherited;

    /// <summary>The last slot that an earlier leader has logged.</summary>
    protected Slot Inherited => _inherited;

    protected Replica Replica => replica;

    protected AppliedRing AppliedRing => applier;

    protected Proposer Proposer => proposer;

    /// <summary>Null unless this replica leads and has begun its work. A restore ends the term, because it brings older items.</summary>
    protected TTerm? Current => _term is not null && IsInEpoch && !applier.IsClosed && _tables == applier.Tables ? _term : null;

    private bool IsInEpoch => replica.IsLeader && _epoch == (replica.Configuration, replica.Promised);

    public sealed override void Follow(in Moment now, GroupOutputs outputs)
    {
        if (_term is not null && Current is null)
        {
            Stop(outputs);
        }

        if (replica.IsLeader && !IsInEpoch)
        {
            _epoch = (replica.Configuration, replica.Promised);
            _inherited = replica.Last;
        }
    }

    public sealed override bool Advance(in Moment now, GroupOutputs outputs)
    {
        if (_term is null && !IsBusy)
        {
            return false;
        }

        // An inherited entry may hold an effect's result, or a pause.
        Follow(now, outputs);
        if (!HasCaughtUp || applier.IsClosed)
        {
            return false;
        }

        _tables = applier.Tables;
        _term ??= BeginTerm();
        return Advance(_term, now, outputs);
    }

    public sealed override void Stop(GroupOutputs outputs)
    {
        if (_term is not null)
        {
            EndTerm(_term, outputs);
        }

        _term = null;
        _tables = null;
    }

    protected abstract TTerm BeginTerm();

    /// <inheritdoc cref="LeaderJob.Advance"/>
    protected abstract bool Advance(TTerm term, in Moment now, GroupOutputs outputs);

    protected abstract void EndTerm(TTerm term, GroupOutputs outputs);

    protected bool IsLogDue(in Moment now) => now.MonotonicMs >= _nextLogMs;

    /// <returns>Whether the commands have got slots. They are then decided, unless the term ends.</returns>
    protected bool Log(IEnumerable<SystemCommand> commands, in Moment now, GroupOutputs outputs)
    {
        Slot last = replica.Last;
        proposer.ProposeOwn([.. commands.Select(command => LogEntry.OfLeader(command, proposer.Self))], now, outputs);
        _nextLogMs = now.MonotonicMs + LogEveryMs;
        return replica.Last > last;
    }
}
