using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Dike.Migration;

/// <summary>Converts the entries of a collection. Sets and dictionaries stay sorted by the bytes of their keys.</summary>
internal sealed class CollectionConversion(Layout from, Conversion[] parts, Site site)
{
    private const string EqualKeys = "holds two keys that would become equal";

    /// <summary>Null for collections of different kinds, because order or duplicates would be lost or invented.</summary>
    public static Conversion? Plan(Layout from, Layout to, Site site, ConversionPlanner planner)
    {
        if (from.Kind != to.Kind && (from.Kind, to.Kind) is not (("list", "memory") or ("memory", "list")))
        {
            return null;
        }

        Conversion[] parts = [.. from.Parts.Zip(to.Parts, (was, now) => planner.Plan(was, now, site))];
        var conversion = new Conversion { Rewrite = new CollectionConversion(from, parts, site).Rewrite };
        conversion.Parts.AddRange(parts);
        if (from.Kind is "set" or "map" && from.Parts[0].Form != LayoutForm.Scalar)
        {
            conversion.Parts.Add(new Conversion { Doubt = $"{site.Name} {EqualKeys}.", Parts = { parts[0] } });
        }

        return conversion;
    }

    private void Rewrite(ReadOnlySpan<byte> value, List<byte> output)
    {
        int count = BinaryPrimitives.ReadInt32LittleEndian(value);
        output.AddRange(value[..sizeof(int)]);
        value = value[sizeof(int)..];
        int first = output.Count;
        Entry[]? entries = count > 1 && parts[0].Changes && from.Kind is "set" or "map" ? new Entry[count] : null;
        for (int index = 0; index < count; index++)
        {
            int start = output.Count;
            RewritePart(0, ref value, output);
            int keyEnd = output.Count;
            if (parts.Length > 1)
            {
                RewritePart(1, ref value, output);
            }

            entries?[index] = new Entry(start - first, keyEnd - start, output.Count - start);
        }

        if (entries is not null)
        {
            Sort(entries, CollectionsMarshal.AsSpan(output)[first..]);
        }
    }

    private void RewritePart(int index, ref ReadOnlySpan<byte> rest, List<byte> output)
    {
        int length = from.Parts[index].Measure(rest);
        parts[index].Run(rest[..length], output);
        rest = rest[length..];
    }

    private void Sort(Entry[] entries, Span<byte> target)
    {
        byte[] bytes = target.ToArray();
        Array.Sort(entries, Compare);
        for (int index = 0; index < entries.Length; index++)
        {
            if (index > 0 && Compare(entries[index - 1], entries[index]) == 0)
            {
                throw new MigrationException(site.Refusal(EqualKeys));
            }

            bytes.AsSpan(entries[index].Start, entries[index].Length).CopyTo(target);
            target = target[entries[index].Length..];
        }

        int Compare(Entry one, Entry other) => bytes.AsSpan(one.Start, one.KeyLength).SequenceCompareTo(bytes.AsSpan(other.Start, other.KeyLength));
    }

    private readonly record struct Entry(int Start, int KeyLength, int Length);
}
