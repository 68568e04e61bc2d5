using System.Buffers;

namespace Dike.Node.Replicated;

/// <summary>A block of a snapshot on its way to the store.</summary>
/// <param name="Index">Which, from 0.</param>
/// <param name="Bytes">Its bytes.</param>
/// <param name="Buffer">Where they are, if that is to be used again once they are written.</param>
internal readonly record struct DraftBlock(int Index, ReadOnlyMemory<byte> Bytes, IMemoryOwner<byte>? Buffer = null);
