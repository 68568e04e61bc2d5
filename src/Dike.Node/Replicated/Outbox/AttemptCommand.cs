using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What a leader logs about the attempts of an effect. It names the id too, because after a replay a sequence may be another's.</summary>
internal abstract record AttemptCommand(SystemCommandKind Kind, long Sequence, Guid EffectId) : SystemCommand(Kind)
{
    public static AttemptCommand? TryRead(ref WireReader reader) => (SystemCommandKind)reader.Byte() switch
    {
        SystemCommandKind.CountAttempt => new CountAttempt(reader.Int64(), reader.Guid(), reader.Int32(), reader.UInt64()),
        SystemCommandKind.SaveHeartbeat => new SaveHeartbeat(reader.Int64(), reader.Guid(), EffectControl.ReadHeartbeat(ref reader)),
        SystemCommandKind.SaveAttempts => new SaveAttempts(reader.Int64(), reader.Guid(), reader.Int32()),
        _ => null,
    };

    /// <returns>Whether it has changed anything.</returns>
    public abstract bool Apply(OutboxTable table);

    protected OutboxItem? FindEffect(OutboxTable table) => table.Effects.Find(Sequence) is { } effect && effect.EffectId == EffectId ? effect : null;

    protected override void Write(WireWriter writer)
    {
        writer.Int64(Sequence);
        writer.Guid(EffectId);
    }
}

/// <summary>Takes one of an effect's limited attempts. Each number is granted once, so no two leaders run the same one.</summary>
/// <param name="Sequence">The effect's sequence.</param>
/// <param name="EffectId">Its id.</param>
/// <param name="Number">The attempt, from 1.</param>
/// <param name="Nonce">By which a leader tells its own entry from that of another.</param>
internal sealed record CountAttempt(long Sequence, Guid EffectId, int Number, ulong Nonce)
    : AttemptCommand(SystemCommandKind.CountAttempt, Sequence, EffectId)
{
    public override bool Apply(OutboxTable table)
    {
        OutboxItem? effect = FindEffect(table);
        EffectControl control = effect?.Control ?? EffectControl.None;
        bool isGranted = effect is { Stop: EffectStop.None } && Number == control.Attempts + 1;
        if (isGranted)
        {
            table.Effects.Replace(effect! with { Control = control with { Attempts = Number } });
        }

        table.Counted?.Add((this, isGranted));
        return isGranted;
    }

    protected override void Write(WireWriter writer)
    {
        base.Write(writer);
        writer.Int32(Number);
        writer.UInt64(Nonce);
    }
}

/// <summary>Stores the count of an effect without a limit after a failed attempt. The next attempt does not wait for it.</summary>
internal sealed record SaveAttempts(long Sequence, Guid EffectId, int Attempts) : AttemptCommand(SystemCommandKind.SaveAttempts, Sequence, EffectId)
{
    public override bool Apply(OutboxTable table)
    {
        Invariant.Require(Attempts > 0, $"effect {Sequence} has failed {Attempts} times");
        OutboxItem? effect = FindEffect(table);
        EffectControl control = effect?.Control ?? EffectControl.None;
        if (effect is null || Attempts <= control.Attempts)
        {
            return false;
        }

        table.Effects.Replace(effect with { Control = control with { Attempts = Attempts } });
        return true;
    }

    protected override void Write(WireWriter writer)
    {
        base.Write(writer);
        writer.Int32(Attempts);
    }
}

/// <summary>Stores how far an effect has got, for the attempts of later leaders.</summary>
internal sealed record SaveHeartbeat(long Sequence, Guid EffectId, DikeHeartbeat Heartbeat)
    : AttemptCommand(SystemCommandKind.SaveHeartbeat, Sequence, EffectId)
{
    public override bool Apply(OutboxTable table)
    {
        if (FindEffect(table) is not { } effect)
        {
            return false;
        }

        table.Effects.Replace(effect with { Control = (effect.Control ?? EffectControl.None) with { Heartbeat = Heartbeat } });
        return true;
    }

    protected override void Write(WireWriter writer)
    {
        base.Write(writer);
        EffectControl.Write(writer, Heartbeat);
    }
}
