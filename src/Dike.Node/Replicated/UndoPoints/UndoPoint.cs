using System.Buffers;

namespace Dike.Node.Replicated;

/// <summary>
/// An export from which one machine can be made again, with the commands since. Not replicated: replicas have theirs at different slots and come to the same state. Owned by <see cref="UndoPoints"/>.
/// </summary>
internal sealed class UndoPoint
{
    /// <summary>Whose it is, or null.</summary>
    public object? Machine { get; set; }

    public ArrayBufferWriter<byte> Export { get; set; } = new();

    /// <summary>The <see cref="KeptMachine.Room"/> of its machine at the export.</summary>
    public int Room { get; set; }

    /// <summary>The era of the <see cref="UndoPoints"/> in which the commands since the export have run.</summary>
    public long Era { get; set; }
}

/// <summary>
/// The machine of a key, and the way from its undo point to it. All that a command needs of that stands here, in the table of keys: each other object that it had to look at would be a miss of the cache.
/// </summary>
internal struct KeptMachine(object machine)
{
    /// <summary>More than any <see cref="Room"/>.</summary>
    public const int StampStep = 2 * UndoPoints.MostSlots;

    public object Machine { get; set; } = machine;

    /// <summary>Whether the key's packed bytes are its export: no command has run since.</summary>
    public bool IsPacked { get; set; }

    /// <summary>Whether an import gives it back, so that it may be evicted. Null if nobody has tried since its last command.</summary>
    public bool? IsRestorable { get; set; }

    /// <summary>Whether it was used since the cache last looked at it.</summary>
    public bool IsUsed { get; set; }

    /// <summary>The bytes of its last export, plus those of the arguments since. Set by the <see cref="MachineCache"/>.</summary>
    public int Size { get; set; }

    /// <summary>The length of its last export for a record, or 0 if that is unknown. Set by the <see cref="MachineCache"/>.</summary>
    public int ExportedBytes { get; set; }

    /// <summary>The arguments of its commands since, which have no limit as <see cref="Size"/> has.</summary>
    public int ArgumentBytes { get; set; }

    /// <summary>The items of its indexed collections when it was last packed.</summary>
    public int PackedItems { get; set; }

    /// <inheritdoc cref="KeyRecord.Changed"/>
    public long Changed { get; set; }

    /// <summary>Its last undo point, which may be another machine's by now.</summary>
    public UndoPoint? Point { get; set; }

    /// <summary>
    /// The stamp that the <see cref="UndoPoints"/> had when the point was known to be its own, and its commands to be there, plus <see cref="Room"/>. Stamps grow by <see cref="StampStep"/>,
    /// so one comparison tells that all of it still holds.
    /// </summary>
    public long Credit { get; set; }

    /// <summary>The number of its last command among the <see cref="PastCommands"/>; 0 if there was none since the export, negative while those are not linked.</summary>
    public int Last { get; set; }

    /// <summary>How many more commands may follow before it is exported anew.</summary>
    public readonly int Room => (int)(Credit % StampStep);
}
