using System.Text;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>One record as a backup holds it.</summary>
internal readonly record struct BackupItem(BackupItemKind Kind, string Key, ReadOnlyMemory<byte> Body)
{
    /// <summary>The item for a release that reads no <see cref="KeyTag"/> in a backup.</summary>
    public BackupItem WithoutTags()
    {
        if (Kind != BackupItemKind.Idempotency)
        {
            return this;
        }

        IdempotencyRecord record = Payloads.Decode(Body, IdempotencyRecord.Read);
        IdempotencyRecord untagged = record with { Result = record.Result with { Owner = KeyTag.Unknown } };
        return this with { Body = Payloads.Encode(writer => untagged.Write(writer, hasMessages: true)) };
    }

    /// <summary>Writes what precedes the body.</summary>
    public void WriteHead(WireWriter writer)
    {
        writer.Int32(sizeof(byte) + sizeof(uint) + Encoding.UTF8.GetByteCount(Key) + Body.Length);
        writer.Byte((byte)Kind);
        writer.String(Key);
    }
}
