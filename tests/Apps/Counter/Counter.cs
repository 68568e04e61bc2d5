using Dike;

namespace CounterSample;

/// <summary>How often a word was counted, and when first.</summary>
public sealed record Tally(long Count, DateTimeOffset Since);

/// <summary>Counts words.</summary>
[StateMachine]
public sealed partial class Counter
{
    private readonly Dictionary<string, Tally> words = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Counts a word once more.</summary>
    [Command]
    public Tally Add(string word, CommandContext context) =>
        words[word] = words.TryGetValue(word, out Tally? before) ? before with { Count = before.Count + 1 } : new Tally(1, context.Time);
}
