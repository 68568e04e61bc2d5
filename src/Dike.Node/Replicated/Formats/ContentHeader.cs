using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The item of <see cref="SnapshotSection.Header"/>.</summary>
internal readonly record struct ContentHeader(
    int Group, long Slot, ConfigurationId Configuration, byte[] Members, string Machine, long LogTime, long BytesSinceDue)
{
    private const int MaxMembersBytes = 64 << 10;

    public static ContentHeader Read(ReadOnlySpan<byte> item)
    {
        var reader = new WireReader(item);
        var header = new ContentHeader(
            reader.Int32(),
            reader.Int64(),
            new ConfigurationId(reader.UInt32()),
            reader.Bytes(MaxMembersBytes),
            reader.String(item.Length),
            reader.Int64(),
            reader.Int64());
        reader.End();
        return header;
    }

    public static void Write(
        WireWriter writer, int group, Slot slot, LogConfiguration configuration, string machine, long logTime, long bytesSinceDue)
    {
        writer.Int32(group);
        writer.Int64(slot.Value);
        writer.UInt32(configuration.Id.Value);
        writer.Bytes(MemberFormat.ToBytes(configuration.Members));
        writer.String(machine);
        writer.Int64(logTime);
        writer.Int64(bytesSinceDue);
    }
}
