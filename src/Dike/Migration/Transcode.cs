using System.Buffers;
using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>The generated code of a <see cref="MigrationStep"/>.</summary>
/// <param name="reader">The stored value, if the step takes one.</param>
/// <param name="writer">For the new value, if the step makes one.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public delegate void Transcode(ref MemoryPackReader reader, ref MemoryPackWriter<ArrayBufferWriter<byte>> writer);
