using System.Buffers.Binary;

namespace Dike;

// Erasing a key.
public sealed partial class CommandContext
{
    /// <summary>Whether this command has called <see cref="Erase"/>, for unit tests.</summary>
    public bool IsErased { get; private set; }

    /// <summary>
    /// As <see cref="Forget"/>, and also removes what earlier commands of this key have left: events, dead letters, pending effects, and the
    /// values of stored results. Messages are still delivered, and the effects and events of this command stay.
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
        (_requests ??= []).Insert(0, new(RequestKind.EffectCancellation, null, CommandRequest.NoMethod, tag, null) { To = ("", "") });
    }
}
