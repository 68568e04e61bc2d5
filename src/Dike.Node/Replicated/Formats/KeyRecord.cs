namespace Dike.Node.Replicated;

/// <summary>A key's state as it is stored.</summary>
/// <param name="Key">The key; empty for the one state of a partition.</param>
/// <param name="Bytes">The export of its machine.</param>
/// <param name="Layout">The <see cref="MachineType.Layout"/> of the build that exported it. Not hashed, because replicas' builds may differ.</param>
/// <param name="Changed">The slot that last changed it; 0 if that came before the group kept records.</param>
internal readonly record struct KeyRecord(string Key, ReadOnlyMemory<byte> Bytes, uint Layout, long Changed);
