using System.Buffers;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Stored;

/// <summary>The layer that shows the records of a snapshot.</summary>
internal sealed record SavedLayer(Slot Slot, UInt128 ContentHash, Layer Layer);

/// <summary>The bytes of a group's saved layers, each with its chain from the base up. Its format is also that of the records.</summary>
internal static class LayerManifest
{
    private const byte Format = 1;

    /// <summary>Empty if there are none.</summary>
    public static ReadOnlyMemory<byte> Write(List<SavedLayer> saved)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.Byte(Format);
        foreach ((Slot slot, UInt128 hash, Layer layer) in saved)
        {
            writer.Int64(slot.Value);
            writer.UInt128(hash);
            writer.Int32(layer.Chain.Count());
            foreach ((Layer link, LayerPlace place) in layer.Chain.Reverse())
            {
                Write(writer, place);
                writer.Int32(link.Totals.States);
                writer.Int32(link.Totals.Results);
                writer.Int64(link.Totals.ResultBytes);
                writer.Int64(link.Totals.Bytes);
                writer.UInt128(link.Totals.Sum);
            }
        }

        return saved.Count == 0 ? default : output.WrittenMemory;
    }

    /// <exception cref="InvalidFrameException">A later release has written it.</exception>
    public static List<SavedLayer> Read(ReadOnlySpan<byte> bytes, GroupKeys keys)
    {
        var reader = new WireReader(bytes);
        if (reader.Byte() is not Format and var format)
        {
            throw new InvalidFrameException($"its records have format {format}, and this build reads {Format}. Start the release that wrote them.");
        }

        (List<SavedLayer> saved, Dictionary<long, Layer> layers) = ([], []);
        while (reader.Remaining > 0)
        {
            (var slot, UInt128 hash, Layer? layer) = (new Slot(reader.Int64()), reader.UInt128(), null);
            for (int left = reader.Int32(); left > 0; left--)
            {
                LayerPlace place = ReadPlace(ref reader, layer);
                layer = layers.GetValueOrDefault(place.Id) ?? (layers[place.Id] = new Layer(keys, place));
                layer.Totals = new RecordTotals(reader.Int32(), reader.Int32(), reader.Int64(), reader.Int64(), reader.UInt128());
                layer.Seal();
            }

            saved.Add(new SavedLayer(slot, hash, layer!));
        }

        return saved;
    }

    private static void Write(WireWriter writer, LayerPlace place)
    {
        writer.Int64(place.Id);
        writer.Int64(place.Since.Value);
        writer.Int64(place.Bytes);
        writer.Int32(place.History.Length);
        foreach (LayerPlace past in place.History)
        {
            Write(writer, past);
        }
    }

    private static LayerPlace ReadPlace(ref WireReader reader, Layer? parent)
    {
        var place = new LayerPlace(reader.Int64(), parent, new Slot(reader.Int64()), reader.Int64());
        for (int left = reader.Int32(); left > 0; left--)
        {
            place = place with { History = place.History.Add(ReadPlace(ref reader, null)) };
        }

        return place;
    }
}
