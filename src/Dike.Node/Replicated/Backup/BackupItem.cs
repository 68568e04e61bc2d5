using System.Text;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>One record as a backup holds it.</summary>
internal readonly record struct BackupItem(BackupItemKind Kind, string Key, ReadOnlyMemory<byte> Body)
{
    /// <summary>The item for a client that writes no format with origins.</summary>
    public BackupItem WithoutOrigin() => Kind switch
    {
        BackupItemKind.TimerWithOrigin => new(BackupItemKind.Timer, Key, Body[IdSecret.Bytes..]),
        BackupItemKind.Outbox when Body.Span[0] == (byte)WorkKind.WithOrigin => this with { Body = Body[(sizeof(WorkKind) + IdSecret.Bytes)..] },
        _ => this,
    };

    /// <summary>Writes what precedes the body.</summary>
    public void WriteHead(WireWriter writer)
    {
        writer.Int32(sizeof(byte) + sizeof(uint) + Encoding.UTF8.GetByteCount(Key) + Body.Length);
        writer.Byte((byte)Kind);
        writer.String(Key);
    }
}
