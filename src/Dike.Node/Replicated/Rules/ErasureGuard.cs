using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What a running command may do about erasure: erase a key that is missing or has dead letters, or create one that was erased.</summary>
internal sealed class ErasureGuard(RecordTable table, string ring)
{
    private bool IsActive => table.Level >= FeatureLevels.ErasedKeys;

    public static StoredResult LateMessage(Slot slot) =>
        StoredResult.Rejected(slot, ErasureCodes.Erased, "This key was erased. Only a client's command can create it again.");

    public static DeletionRefusedException Unsettled() => new(
        ErasureCodes.DeadLetters,
        "This key was not erased, because that would delete messages or results that it has rejected. "
        + "Retry or discard these dead letters first; see 'dike outbox list --dead-letters'.");

    /// <summary>Whether the key is missing because it was erased.</summary>
    public bool WasErased(string key) =>
        table.ErasedKeys.Count > 0 && table.ErasedKeys.Contains(KeyTag.Of(ring, key)) && !table.States.Contains(key);

    /// <summary>
    /// Whether a command that needs a key runs although the key is missing, to find out whether it erases. A forgotten key leaves data behind.
    /// </summary>
    public bool TriesMissing(string key) => IsActive && !WasErased(key);

    /// <summary>Whether an erasure of the key is refused.</summary>
    public bool Refuses(string key, in BatchHeader header) =>
        header.GuardsErasures && IsActive && table.Outbox.DeadLetters.All.Any(item => ErasureRules.IsRejectedBy(key, item));

    /// <summary>
    /// Follows a command that ran on a missing key by <see cref="TriesMissing"/>. Its messages and effects are dropped, because it made them
    /// from a state that the key never had.
    /// </summary>
    /// <returns>False if the command did not erase, so that the key is not found.</returns>
    public bool KeepOnlyErasure(CommandContext? context, StoredResult result, uint method)
    {
        if (context is not { IsErased: true })
        {
            return false;
        }

        if (result.KeepsChanges && context.DropMessagesAndEffects())
        {
            table.ErasureWarnings.Add(
                $"{table.Type.Contract.Find(method)!.Name} ran on a key that did not exist, so its messages and effects were dropped. "
                + "If they must run for such a key too, add Creates = true to that command.");
        }

        return true;
    }

    /// <summary>Follows a command that has given the key a state.</summary>
    public void NoteCreated(string key)
    {
        if (table.ErasedKeys.Count > 0)
        {
            table.ErasedKeys.Remove(KeyTag.Of(ring, key));
        }
    }
}
