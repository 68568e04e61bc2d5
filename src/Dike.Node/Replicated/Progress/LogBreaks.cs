using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The latest breaks that a replica has applied since it loaded its state. Not replicated; only watches read it.</summary>
internal sealed class LogBreaks(int group)
{
    private const int MaxKept = 8;

    private ImmutableArray<LogBreak> _kept = [];
    private (uint Configuration, string? Code) _described;

    /// <summary>Takes note of an applied stop-sign.</summary>
    /// <returns>Whether it is a <see cref="LogBreak"/>.</returns>
    public bool Note(Slot slot, LogConfiguration before, StopSign sign)
    {
        Invariant.Require(_kept.IsEmpty || _kept[^1].Slot < slot.Value, $"the stop-sign of slot {slot} is out of order");
        if (before.IsKnown && sign.Next.Value == before.Id.Value + 1 && !sign.Members.SequenceEqual(before.Members))
        {
            return false;
        }

        _kept = [.. _kept.TakeLast(MaxKept - 1), new LogBreak(slot.Value, before.Id.Value, sign.Next.Value)];
        return true;
    }

    /// <summary>Seeds the hashes of watched values, so that each watch gets an answer while this replica still knows the break.</summary>
    public long SeedIn(ConfigurationId configuration) => _kept.IsEmpty ? LogHistory.RecoveriesIn(configuration.Value) : _kept[^1].Next;

    public string CodeIn(ConfigurationId configuration)
    {
        if (_described.Code is null || _described.Configuration != configuration.Value)
        {
            _described = (configuration.Value, new LogHistory(group, configuration.Value, _kept).ToCode());
        }

        return _described.Code;
    }
}
