namespace Dike;

// What a workflow needs to answer updates in the middle of a replay.
public sealed partial class CommandContext
{
    /// <summary>A reply whose value is written now, because the workflow runs on and may change it.</summary>
    internal Reply<T> ReplyWithBytesOf<T>(T value) => new(value, ReplyTail.Empty with { ValueBytes = _desk?.Encode(value, Level) });

    /// <summary>Takes back the later answers to tickets.</summary>
    internal void KeepCompletions(int count) => _completions?.RemoveRange(count, _completions.Count - count);
}
