using System.Text;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Adds up the partitions' values of the next member. A partition's count of one value may come in several answers.</summary>
internal static class IndexDistinct
{
    /// <summary>The values are in the bytes that a state has for them.</summary>
    public static async Task<DikeKeyPage<DikeValueCount<byte[]>>> ReadAsync(IndexCalls calls, IndexQuery query, IndexRange range, int limit)
    {
        // One more than the page tells whether it is the last, and that the counts before it are complete.
        Scan scan = new Scan(ScanKind.SelectDistinct) { Index = range }.Limited(limit + 1, skipsRejected: false);
        SortedDictionary<string, DikeValueCount<byte[]>> all = new(StringComparer.Ordinal);
        Answer[] first = await calls.AskAllAsync(scan, Read).ConfigureAwait(false);
        for (int partition = 0; partition < first.Length; partition++)
        {
            HashSet<string> own = [];
            Answer answer = first[partition];
            for (Add(answer, own); answer.Next.Length > 0 && own.Count <= limit; Add(answer, own))
            {
                answer = await calls.AskAsync(partition, scan with { Index = range.From(answer.Next) }, Read).ConfigureAwait(false);
            }
        }

        string? cursor = all.Count > limit ? query.CursorOfValue(Encoding.Latin1.GetBytes(all.Keys.ElementAt(limit - 1))) : null;
        return new([.. all.Values.Take(limit)], cursor);

        void Add(Answer answer, HashSet<string> own)
        {
            foreach ((string place, DikeValueCount<byte[]> value) in answer.Values)
            {
                own.Add(place);
                all[place] = all.TryGetValue(place, out DikeValueCount<byte[]>? known) ? known with { Count = known.Count + value.Count } : value;
            }
        }
    }

    private static Answer Read(ReadOnlyMemory<byte> bytes) => Payloads.Decode(bytes, static (ref reader) =>
    {
        List<(string, DikeValueCount<byte[]>)> values = [];
        while (reader.Bool())
        {
            values.Add((Encoding.Latin1.GetString(reader.Span()), new(reader.Bytes(int.MaxValue), reader.Int64())));
        }

        return new Answer(values, reader.Bytes(IndexEncoding.MaxEntryBytes));
    });

    private sealed record Answer(List<(string Place, DikeValueCount<byte[]> Value)> Values, byte[] Next);
}
