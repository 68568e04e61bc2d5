using System.Buffers.Binary;

namespace Dike;

// Erasing a key.
public sealed partial class CommandContext
{
    /// <summary>Whether this command has called <see cref="Erase()"/>, for unit tests.</summary>
    public bool IsErased { get; private set; }

    /// <summary>Whether an earlier command has erased the key, and none has created it since. Only set for a machine with a workflow.</summary>
    internal bool WasErased { get; init; }

    /// <summary>Names the work that this command's erasure drops on purpose, for the node's log.</summary>
    internal string[] DroppedWork { get; set; } = [];

    /// <summary>
    /// As <see cref="Forget()"/>, and also removes the events of earlier commands of this key, and the values of their stored results.
    /// A pending effect or a dead letter of the key rejects it too. Its messages are still delivered, and this command's effects and events stay.
    /// For the next 30 days only a client's command can create the key again, so a late message becomes a dead letter.
    /// The bytes leave the nodes' files with the next <c>dike purge</c>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The command has already been applied, or all keys of the partition share one state.</exception>
    public void Erase()
    {
        if (_frozen || Contract?.Scope == StateScope.Partition)
        {
            throw new InvalidOperationException(_frozen
                ? "The command has been applied: call Erase() in the handler, not in its reply delegate."
                : $"Erase() needs a state for each key, and '{Kind}' has one for each partition. Remove the data from the state instead.");
        }

        if (IsErased)
        {
            return;
        }

        IsErased = true;
        IsForgotten = true;
        _neededLevel = Math.Max(_neededLevel, Wire.FeatureLevels.Background);
        byte[] tag = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(tag, KeyTag.Of(Ring ?? Kind, Key));

        // The erasure comes first, so that this command's own requests survive wherever the handler has called it.
        (_requests ??= []).Insert(0, new(RequestKind.Erasure, null, CommandRequest.NoMethod, tag, null) { To = ("", "") });
    }

    /// <summary>As <see cref="Erase()"/>, and can erase a key at once, whatever it still owes.</summary>
    /// <param name="dropWork">
    /// Whether to drop the key's timers, effects, waits for replies, dead letters, and its workflow without compensation.
    /// The node logs what it drops.
    /// </param>
    /// <exception cref="InvalidOperationException">The command has already been applied, or all keys of the partition share one state.</exception>
    public void Erase(bool dropWork)
    {
        Erase();
        DropsWork |= dropWork;
    }

    /// <returns>Whether this command had any.</returns>
    internal bool DropMessagesAndEffects() => _requests?.RemoveAll(request => request.Kind is RequestKind.Message or RequestKind.Effect) > 0;
}
