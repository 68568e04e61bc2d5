using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Marks a prepared transaction that has no other part: a command, or a transaction within one group, that waits for the claims of its unique values.
/// </summary>
/// <param name="Result">What its caller gets at the commit.</param>
/// <param name="Item">The sequence of its message or timer, or 0. That item stays in the inbox, so a backup or an abort keeps it.</param>
internal sealed record LocalCommit(StoredResult Result, long Item = 0)
{
    public static LocalCommit Read(ref WireReader reader) => new(ResultCodec.Read(ref reader), reader.Int64());

    public void Write(WireWriter writer)
    {
        ResultCodec.Write(writer, Result, hasMessages: false);
        writer.Int64(Item);
    }
}
