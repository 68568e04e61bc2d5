using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>What a backup holds of one partition's outbox.</summary>
/// <param name="Messages">The messages to deliver, and the messages and results that have arrived and not run.</param>
/// <param name="Effects">The pending effects.</param>
/// <param name="DeadLetters">The dead letters.</param>
/// <param name="CommandNames">The wire names of the commands that items run in this partition.</param>
/// <param name="EffectNames">Likewise of the effects.</param>
internal sealed record OutboxSummary(
    int Messages, int Effects, int DeadLetters, ImmutableArray<string> CommandNames, ImmutableArray<string> EffectNames)
{
    /// <summary>The head is an item too.</summary>
    public long Items => 1L + Messages + Effects + DeadLetters;

    public static OutboxSummary Read(ref WireReader reader)
    {
        var read = new OutboxSummary(reader.Int32(), reader.Int32(), reader.Int32(), reader.Strings(), reader.Strings());
        return read is { Messages: >= 0, Effects: >= 0, DeadLetters: >= 0 } ? read : throw new InvalidFrameException("an outbox count is negative");
    }

    public void Write(WireWriter writer)
    {
        writer.Int32(Messages);
        writer.Int32(Effects);
        writer.Int32(DeadLetters);
        writer.List(CommandNames, writer.String);
        writer.List(EffectNames, writer.String);
    }
}
