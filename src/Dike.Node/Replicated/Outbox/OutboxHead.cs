using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What an <see cref="OutboxTable"/> has besides its items.</summary>
internal sealed class OutboxHead
{
    /// <summary>Names this outbox to receivers, because group numbers change in a restore. 0 until it is needed.</summary>
    public ulong Id { get; set; }

    public long LastSequence { get; set; }

    /// <summary>Whether no effect and no consumer may run.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Chains that started up to this log time end when a command comes round again. 0 without such an order.</summary>
    public long LoopsStoppedAt { get; set; }

    /// <summary>For each outbox that has sent here, the last sequence that arrived. They never expire, so no repeat is ever too late.</summary>
    public SortedDictionary<ulong, long> Marks { get; } = [];

    /// <summary>Those of the pending messages, by their ids.</summary>
    public SortedDictionary<ulong, Signature> Signatures { get; } = [];

    /// <summary>If not, snapshots and backups have nothing of it.</summary>
    public bool IsUsed => LastSequence > 0 || IsPaused || LoopsStoppedAt > 0;

    public static OutboxHead Read(ref WireReader reader)
    {
        var head = new OutboxHead { Id = reader.UInt64(), LastSequence = reader.Int64(), IsPaused = reader.Bool() };
        for (int left = reader.Count(2 * sizeof(long)); left > 0; left--)
        {
            head.Marks[reader.UInt64()] = reader.Int64();
        }

        foreach (Signature signature in reader.List(Signature.Read))
        {
            head.Signatures[signature.Id] = signature;
        }

        head.LoopsStoppedAt = reader.Remaining > 0 ? reader.Int64() : 0;
        return head;
    }

    /// <inheritdoc cref="OutboxCodec.Write"/>
    public void Write(WireWriter writer, bool isWhole = true)
    {
        writer.UInt64(Id);
        writer.Int64(LastSequence);
        writer.Bool(IsPaused);
        writer.Int32(Marks.Count);
        foreach ((ulong outbox, long sequence) in Marks)
        {
            writer.UInt64(outbox);
            writer.Int64(sequence);
        }

        writer.List<Signature>(isWhole ? [.. Signatures.Values] : [], signature => signature.Write(writer));
        if (LoopsStoppedAt > 0)
        {
            writer.Int64(LoopsStoppedAt);
        }
    }
}
