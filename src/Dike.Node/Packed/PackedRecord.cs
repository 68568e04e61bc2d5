namespace Dike.Node.Packed;

/// <summary>A record of a <see cref="PackedMap"/>. Unless it comes from a view, it is valid until the map changes.</summary>
internal readonly record struct PackedRecord(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value)
{
    public int Length => Key.Length + Value.Length;
}
