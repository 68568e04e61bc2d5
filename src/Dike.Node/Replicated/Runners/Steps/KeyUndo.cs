namespace Dike.Node.Replicated;

/// <summary>What a key was before the first step that ran on it. Kept by the <see cref="RingSteps"/> until the entry ends.</summary>
internal struct KeyUndo
{
    public required string Key { get; init; }

    /// <summary>Counts the changed keys of the ring, from 0.</summary>
    public required int Place { get; init; }

    public bool Existed { get; set; }

    /// <inheritdoc cref="KeyRecord.Changed"/>
    public long Changed { get; set; }

    /// <summary>A machine with that state, or null if <see cref="Export"/> has it.</summary>
    public object? Machine { get; set; }

    public ReadOnlyMemory<byte> Export { get; set; }

    /// <summary>Whether the key's machine has been made anew in this entry, so that it shares no object with a static on any replica.</summary>
    public bool IsRestored { get; set; }

    /// <summary>The members that unique rules name; null without a state.</summary>
    public object?[]? UniqueMembers { get; set; }

    /// <summary>What the steps so far have made of those.</summary>
    public UniqueChanges? Unique { get; set; }

    /// <summary>The last command that has changed a unique value.</summary>
    public uint UniqueMethod { get; set; }
}
