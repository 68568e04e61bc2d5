using System.Buffers.Binary;

namespace Dike;

// Erasing a key.
public sealed partial class CommandContext
{
    /// <summary>Whether this command has called <see cref="Erase"/>, for unit tests.</summary>
    public bool IsErased { get; private set; }

    /// <summary>Whether an earlier command has erased the key, and none has created it since. Only set for a machine with a workflow.</summary>
    internal bool WasErased { get; init; }

    /// <summary>
    /// As <see cref="Forget"/>, and also removes what earlier commands of this key have left: events, dead letters, pending effects, and the
    /// values of stored results. Its messages are still delivered, and the effects and events of this command stay.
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

    /// <returns>Whether this command had any.</returns>
    internal bool DropMessagesAndEffects() => _requests?.RemoveAll(request => request.Kind is RequestKind.Message or RequestKind.Effect) > 0;
}
