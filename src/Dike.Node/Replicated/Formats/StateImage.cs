using System.Buffers;

namespace Dike.Node.Replicated;

/// <summary>
/// A large state as it was at one moment. It gives the bytes of its export in steps of bounded work, while commands change the machine.
/// It can be read once.
/// </summary>
/// <param name="outline">The export without the state collections. These bytes must not change.</param>
/// <param name="collections">The state collections, each with its place in the outline.</param>
/// <param name="stepBytes">The work of a step, in bytes. Only a single entry can make it much more.</param>
/// <param name="isInvariant">Whether the user's converters run in the invariant culture.</param>
internal sealed class StateImage(ReadOnlyMemory<byte> outline, (int Offset, CollectionImage Entries)[] collections, int stepBytes, bool isInvariant)
{
    /// <summary>A record is loaded as one array, with its key.</summary>
    private const int MostBytes = int.MaxValue - (64 << 10);

    /// <inheritdoc cref="KeyRecord.Changed"/>
    public long Changed { get; set; }

    /// <summary>The bytes of the export, after <see cref="Measure"/>.</summary>
    public int Length { get; private set; }

    /// <summary>The memory that it holds, without the entries that only it still refers to.</summary>
    public long HeldBytes => outline.Length + collections.Sum(one => one.Entries.HeldBytes);

    /// <summary>The exception that a step has thrown because the state cannot be exported, or null.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Each step gives the work that it has done.</summary>
    public IEnumerable<int> Measure()
    {
        foreach ((_, CollectionImage entries) in collections)
        {
            while (!entries.IsMeasured)
            {
                yield return Step(entries, output: null);
            }
        }

        long length = outline.Length + collections.Sum(one => one.Entries.Length);
        Length = length <= MostBytes ? (int)length : throw Fail($"It takes {length} bytes, and a key can have {MostBytes}");
    }

    /// <summary>Each step gives the next bytes, which are valid until the next step, and the work that it has done.</summary>
    public IEnumerable<(ReadOnlyMemory<byte> Bytes, int Work)> Read(ArrayBufferWriter<byte> buffer)
    {
        int start = 0;
        foreach ((int offset, CollectionImage entries) in collections)
        {
            foreach ((ReadOnlyMemory<byte>, int) piece in Cut(outline[start..offset]).Concat(Encode(entries, buffer)))
            {
                yield return piece;
            }

            start = offset;
        }

        foreach ((ReadOnlyMemory<byte>, int) piece in Cut(outline[start..]))
        {
            yield return piece;
        }
    }

    private IEnumerable<(ReadOnlyMemory<byte>, int)> Cut(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            int length = Math.Min(stepBytes, bytes.Length);
            yield return (bytes[..length], length);
            bytes = bytes[length..];
        }
    }

    private IEnumerable<(ReadOnlyMemory<byte>, int)> Encode(CollectionImage entries, ArrayBufferWriter<byte> buffer)
    {
        for (long left = entries.Length; !entries.IsWritten;)
        {
            buffer.ResetWrittenCount();
            int work = Step(entries, buffer);
            left -= buffer.WrittenCount;
            if (left < 0 || (left > 0 && entries.IsWritten))
            {
                throw Fail("An entry of a state collection was changed outside a command");
            }

            yield return (buffer.WrittenMemory, Math.Max(work, buffer.WrittenCount));
        }
    }

    private int Step(CollectionImage entries, ArrayBufferWriter<byte>? output)
    {
        using var culture = CultureScope.Enter(isInvariant);
        try
        {
            return output is null ? entries.Measure(stepBytes) : entries.Write(output, stepBytes);
        }
        catch (Exception error) when (!HandlerFailure.IsOfTheProcess(error))
        {
            Failure = error;
            throw;
        }
    }

    private Exception Fail(string problem) => Failure = new InvalidOperationException(problem);
}
