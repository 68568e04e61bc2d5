using Dike.Node.Persistence;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Identity;

/// <summary>
/// The document that says under which id a cluster goes on when its recovery is done. It is written first, and the membership with that id last: in between some groups know of the recovery and
/// some do not, so the node does not start, and the next run of the recovery goes on.
/// </summary>
/// <param name="ClusterId">That id.</param>
/// <param name="BeginsLostAnew">Whether groups of which the node has nothing begin anew.</param>
internal readonly record struct RecoveryMark(Guid ClusterId, bool BeginsLostAnew)
{
    /// <summary>The name of the document.</summary>
    public const string DocumentName = "recovering";

    private const byte Format = 1;

    /// <summary>What was said of a recovery that was begun and is not done, or null.</summary>
    /// <exception cref="LogDamagedException">The document is damaged.</exception>
    public static RecoveryMark? Unfinished(DataDirectory directory, ClusterMembership membership)
    {
        if (directory.ReadDocument(DocumentName) is not { } document)
        {
            return null;
        }

        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "mark of a recovery");
        var mark = new RecoveryMark(reader.Guid(), reader.Bool());
        reader.End();
        return mark.ClusterId == membership.ClusterId ? null : mark;
    }

    /// <summary>Notes that a recovery begins.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void Write(DataDirectory directory)
    {
        RecoveryMark mark = this;
        Documents.Write(directory, DocumentName, writer =>
        {
            writer.Byte(Format);
            writer.Guid(mark.ClusterId);
            writer.Bool(mark.BeginsLostAnew);
        });
    }

    /// <exception cref="DikeStorageException">A recovery was begun and is not done.</exception>
    public static void RequireFinished(DataDirectory directory, ClusterMembership membership)
    {
        if (Unfinished(directory, membership) is not null)
        {
            throw Refusal.Storage(
                $"The recovery of the data directory '{directory.Location}' was interrupted. Run it again, it goes on where it ended: dike recover --unsafe --apply {directory.Location}");
        }
    }
}
