using Dike.Node.Packed;
using Dike.Node.Replicated;

namespace Dike.Node.Tests.Groups;

public sealed class EmptyRangesTests
{
    [Fact]
    public void Scans_BetweenAndDuringWrites_GiveWhatAPlainSetHas()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            var random = new Random(seed);
            SortedDictionary<byte, bool> records = [];
            var ranges = new EmptyRanges((first, end, isDescending) => Read(first, end, isDescending)
                .Select(key => new PackedRecord(new[] { key }, records[key] ? new byte[1] : default)).ToArray());
            for (int round = 0; round < 500; round++)
            {
                Write();
                byte[] first = [(byte)random.Next(256)];
                byte[] end = [(byte)random.Next(first[0], 256)];
                bool isDescending = random.Next(2) == 0;
                int count = random.Next(1, 6);
                byte[] expected = [.. Read(first, end, isDescending).Where(key => records[key]).Take(count)];

                Assert.Equal(expected, ranges.Scan(first, end, isDescending).Take(count).Select(record => record.Key.Span[0]));
                foreach (PackedRecord _ in ranges.Scan(first, end, isDescending).Take(2))
                {
                    Write();
                }
            }

            void Write()
            {
                byte key = (byte)random.Next(256);
                records[key] = random.Next(4) == 0;
                if (records[key])
                {
                    ranges.NoteAdded([key]);
                }
            }

            IEnumerable<byte> Read(byte[] first, byte[] end, bool isDescending) => (isDescending ? records.Keys.Reverse() : records.Keys)
                .Where(key => first.AsSpan().SequenceCompareTo([key]) <= 0 && end.AsSpan().SequenceCompareTo([key]) > 0);
        }
    }
}
