using Dike.Migration;

namespace Dike.Sql.Tables;

/// <summary>Takes a row: its key in UTF-8, and a value of the source's <see cref="IRowSource.Layout"/>.</summary>
internal delegate void RowReceiver(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

/// <summary>Makes the rows of one table from the items of a <see cref="Copy"/>.</summary>
internal interface IRowSource
{
    /// <summary>Its members are the columns after the key.</summary>
    Layout Layout { get; }

    /// <summary>What a reader should know about the rows, after their end.</summary>
    IEnumerable<string> Notes => [];

    bool IsHidden(string member) => false;

    /// <summary>Starts a pass, and returns a receiver for each group that has rows.</summary>
    IEnumerable<(int Group, ItemReceiver Take)> Read(RowReceiver take);

    /// <summary>Ends a pass, with the rows that depend on later items.</summary>
    void End(RowReceiver take)
    {
    }
}
