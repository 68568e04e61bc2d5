using System.Buffers;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>How far a group has loaded a backup. Replicated state, which the <see cref="RestoreRules"/> change.</summary>
internal sealed class RestoreTable
{
    public const string ClosedReason = "its ring is being restored from a backup; if 'dike backup restore' was interrupted, run it again";

    /// <summary>The backup; 0 if the group was never restored.</summary>
    public ulong Id { get; set; }

    /// <summary>Whether commands, queries and timers must not run.</summary>
    public bool IsClosed { get; set; }

    /// <summary>How many bytes of the backup it has loaded.</summary>
    public long Offset { get; set; }

    /// <summary>Why the backup cannot be loaded, or empty.</summary>
    public string Failure { get; set; } = "";

    /// <summary>The beginning of an item whose end is in a later entry.</summary>
    public ArrayBufferWriter<byte> Partial { get; set; } = new();

    public static RestoreTable Read(ref WireReader reader)
    {
        var table = new RestoreTable
        {
            Id = reader.UInt64(),
            IsClosed = reader.Bool(),
            Offset = reader.Int64(),
            Failure = reader.String(int.MaxValue),
        };
        table.Partial.Write(reader.Bytes(int.MaxValue));
        return table;
    }

    public void Write(WireWriter writer)
    {
        writer.UInt64(Id);
        writer.Bool(IsClosed);
        writer.Int64(Offset);
        writer.String(Failure);
        writer.Bytes(Partial.WrittenSpan);
    }
}
