using System.IO.Hashing;

namespace Dike.Storage.Files;

/// <summary>
/// Finds the stretches of a block that a base has too, wherever they have moved. It looks for a sample of the base's bytes, and then compares the
/// bytes around each hit. So a damaged base only finds less.
/// </summary>
internal sealed class PatchSearch
{
    private const int SampleBytes = 32;
    private const int LeastStride = 512;
    private const int MostSamples = 1 << 17;

    /// <summary>Where nothing is found, the search passes over up to so many strides for each one that it tries.</summary>
    private const int MostPassedStrides = 32;

    private readonly Dictionary<ulong, long> _samples = [];
    private readonly byte[] _read = new byte[64 << 10];
    private readonly long _baseBytes;
    private readonly int _stride;

    // How far the last stretch has moved. The next one has often moved as far.
    private long _shift;

    public PatchSearch(ReadStored ofBase, long baseBytes, int blockBytes)
    {
        _baseBytes = baseBytes;
        _stride = (int)Math.Clamp(Math.Max(baseBytes / MostSamples, LeastStride), SampleBytes, Math.Clamp(blockBytes / 8, SampleBytes, _read.Length));
        int step = _read.Length / _stride * _stride;
        for (long start = 0; start < baseBytes; start += step)
        {
            Span<byte> part = _read.AsSpan(0, (int)Math.Min(step, baseBytes - start));
            int end = ofBase(part, start) ? part.Length : 0;
            for (int at = 0; at + SampleBytes <= end; at += _stride)
            {
                _samples.TryAdd(XxHash3.HashToUInt64(part.Slice(at, SampleBytes)), start + at);
            }
        }
    }

    /// <returns>The stretches in order, each with its position in the base.</returns>
    public List<(int Start, int Length, long Source)> Find(ReadOnlySpan<byte> block, long position, ReadStored ofBase)
    {
        List<(int Start, int Length, long Source)> found = [];
        (int done, int tried, int passed) = (0, 0, 0);
        for (int at = 0; at + SampleBytes <= block.Length;)
        {
            long source = tried == 0
                ? position + at + _shift
                : _samples.GetValueOrDefault(XxHash3.HashToUInt64(block.Slice(at, SampleBytes)), -1);
            int after = source >= 0 ? CountEqualAfter(block[at..], source, ofBase) : 0;
            int before = after > 0 ? CountEqualBefore(block[done..at], source, ofBase) : 0;
            if (before + after >= _stride)
            {
                found.Add((at - before, before + after, source - before));
                _shift = source - position - at;
                at += after;
                (done, tried, passed) = (at, 0, 0);
                continue;
            }

            // What a short hit covers holds no better one.
            int step = Math.Max(1, after - SampleBytes + 1);
            at += step;
            tried += step;
            if (tried > _stride)
            {
                at += passed;
                (tried, passed) = (0, Math.Min((2 * passed) + _stride, MostPassedStrides * _stride));
            }
        }

        return found;
    }

    private int CountEqualAfter(ReadOnlySpan<byte> bytes, long source, ReadStored ofBase)
    {
        int most = (int)Math.Clamp(_baseBytes - source, 0, bytes.Length);
        int equal = 0;
        while (equal < most)
        {
            Span<byte> part = _read.AsSpan(0, Math.Min(most - equal, Math.Min(equal + _stride, _read.Length)));
            int common = ofBase(part, source + equal) ? bytes[equal..].CommonPrefixLength(part) : 0;
            equal += common;
            if (common < part.Length)
            {
                break;
            }
        }

        return equal;
    }

    private int CountEqualBefore(ReadOnlySpan<byte> bytes, long source, ReadStored ofBase)
    {
        int most = (int)Math.Min(bytes.Length, source);
        int equal = 0;
        while (equal < most)
        {
            Span<byte> part = _read.AsSpan(0, Math.Min(most - equal, Math.Min(equal + _stride, _read.Length)));
            if (!ofBase(part, source - equal - part.Length))
            {
                break;
            }

            for (int left = part.Length; left > 0; left--, equal++)
            {
                if (part[left - 1] != bytes[^(equal + 1)])
                {
                    return equal;
                }
            }
        }

        return equal;
    }
}
