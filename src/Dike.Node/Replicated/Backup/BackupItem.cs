using System.Text;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>One record as a backup holds it.</summary>
internal readonly record struct BackupItem(BackupItemKind Kind, string Key, ReadOnlyMemory<byte> Body)
{
    /// <summary>Writes what precedes the body.</summary>
    public void WriteHead(WireWriter writer)
    {
        writer.Int32(sizeof(byte) + sizeof(uint) + Encoding.UTF8.GetByteCount(Key) + Body.Length);
        writer.Byte((byte)Kind);
        writer.String(Key);
    }
}
