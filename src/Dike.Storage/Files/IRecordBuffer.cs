namespace Dike.Storage.Files;

/// <summary>Where <see cref="RecordFormat"/> puts the bytes of records, one piece after the other.</summary>
internal interface IRecordBuffer
{
    void Append(ReadOnlySpan<byte> bytes);

    /// <summary>The next so many bytes, to be filled by the caller; none, and nothing is taken, unless they lie in one piece.</summary>
    Span<byte> Take(long bytes) => [];
}
