using System.Buffers;

namespace Dike.Node.Replicated;

/// <summary>What a live machine has besides the items of its state collections.</summary>
/// <param name="Bytes">The export that it would have if those collections were empty.</param>
/// <param name="Sizes">Their counts, by name. One that the export leaves out as an unused appended member is missing.</param>
internal sealed record KeyOutline(byte[] Bytes, Dictionary<string, int> Sizes)
{
    public static KeyOutline Of(MachineType type, object machine)
    {
        var members = new ArrayBufferWriter<byte>();
        List<(int Offset, object Member)> collections = [];
        type.ExportOutline(machine, ref members, collections);
        var outline = new KeyOutline(new byte[members.WrittenCount + (collections.Count * sizeof(int))], new(StringComparer.Ordinal));
        int start = 0;
        foreach ((int offset, object member) in collections)
        {
            members.WrittenSpan[start..offset].CopyTo(outline.Bytes.AsSpan(start + (outline.Sizes.Count * sizeof(int))));
            var collection = (IStateCollection)member;
            outline.Sizes.Add(collection.Member, collection.Count);
            start = offset;
        }

        members.WrittenSpan[start..].CopyTo(outline.Bytes.AsSpan(start + (collections.Count * sizeof(int))));
        return outline;
    }
}
