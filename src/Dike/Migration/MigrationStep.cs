using System.Buffers;
using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>For generated code. It writes an initial value, calls a migration method, or reads past a <c>[MemoryPackable]</c> value.</summary>
/// <param name="place">The member, the migration method's parameter, or the type.</param>
/// <param name="isInitial">Whether it writes an initial value.</param>
/// <param name="code">The step.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MigrationStep(string place, bool isInitial, Transcode code)
{
    /// <summary>Whether the initial value comes from code that may not be deterministic.</summary>
    public bool IsUnchecked { get; init; }

    /// <summary>Whether it calls a method with <see cref="MigrateAttribute"/>.</summary>
    public bool IsMethod { get; init; }

    internal string Place => place;

    internal bool IsInitial => isInitial;

    /// <exception cref="Migration.MigrationException">The user's code threw.</exception>
    internal ReadOnlySpan<byte> Run(ReadOnlySpan<byte> input, string what, out int consumed)
    {
        var output = new ArrayBufferWriter<byte>(32);
        using MemoryPackReaderOptionalState readerState = MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
        using MemoryPackWriterOptionalState writerState = MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
        scoped var reader = new MemoryPackReader(input, readerState);
        var writer = new MemoryPackWriter<ArrayBufferWriter<byte>>(ref output, writerState);
        try
        {
            using var culture = CultureScope.Enter();
            code(ref reader, ref writer);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            throw new Migration.MigrationException($"{what} threw {exception.GetType()}: {exception.Message}");
        }

        writer.Flush();
        consumed = reader.Consumed;
        return output.WrittenSpan;
    }
}
