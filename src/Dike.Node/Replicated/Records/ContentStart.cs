using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The sections before the records, as they are at one slot. A snapshot and a change set both begin with them.</summary>
internal sealed class ContentStart(LogProgress log, int version, int level, int group, string machine, long bytesSinceDue)
{
    private readonly Slot _slot = log.Applied;
    private readonly LogConfiguration _configuration = log.Configuration;
    private readonly long _logTime = log.LogTime;
    private readonly UInt128 _chain = log.Chain.Value;
    private readonly IReadOnlyList<Slot> _skipped = log.Skipped.Through(log.Applied);

    public static (int Version, int Level) ReadVersion(ReadOnlySpan<byte> item, byte format)
    {
        var reader = new WireReader(item);
        int version = reader.Int32();
        int level = format == ContentFormat.WithoutLevel ? 0 : BatchCodec.RequireKnownLevel(reader.Int32());
        reader.End();
        return version >= 0 ? (version, level) : throw new InvalidFrameException($"version {version}");
    }

    public static UInt128 ReadChain(ReadOnlySpan<byte> item)
    {
        var reader = new WireReader(item);
        var chain = new UInt128(reader.UInt64(), reader.UInt64());
        reader.End();
        return chain;
    }

    public void Write(ContentWriter content)
    {
        content.Section(SnapshotSection.Header, 1);
        ContentHeader.Write(content.Item, group, _slot, _configuration, machine, _logTime, bytesSinceDue);
        content.EndItem();

        content.Section(SnapshotSection.Version, 1);
        content.Item.Int32(version);
        if (level > 0)
        {
            content.Item.Int32(level);
        }

        content.EndItem();

        content.Section(SnapshotSection.Chain, 1);
        content.Item.UInt64((ulong)(_chain >> 64));
        content.Item.UInt64((ulong)_chain);
        content.EndItem();

        content.Section(SnapshotSection.Skipped, _skipped.Count);
        foreach (Slot slot in _skipped)
        {
            content.Item.Int64(slot.Value);
            content.EndItem();
        }
    }
}
