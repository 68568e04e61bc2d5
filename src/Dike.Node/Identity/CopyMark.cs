using Dike.Node.Persistence;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Identity;

/// <summary>
/// Says that a data directory is a copy whose original was seen running. Without it, a supervisor would restart the copy until it met a
/// moment in which the original is down, and it would pass for a change of address.
/// </summary>
/// <param name="ClusterId">The cluster. A forced recovery gives it another id, which voids the mark.</param>
/// <param name="Original">Where the original answered.</param>
internal sealed record CopyMark(Guid ClusterId, string Original)
{
    public const string DocumentName = "copy";

    private const byte Format = 1;

    /// <exception cref="InvalidFrameException">The bytes are no mark of a known format.</exception>
    public static CopyMark Read(ReadOnlySpan<byte> document)
    {
        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "mark of a copy");
        var mark = new CopyMark(reader.Guid(), reader.String(FrameLimits.MaxAddressBytes));
        reader.End();
        return mark;
    }

    public void Write(DataDirectory directory) => Documents.Write(directory, DocumentName, writer =>
    {
        writer.Byte(Format);
        writer.Guid(ClusterId);
        writer.String(Original);
    });

    public DikeConfigurationException Refuse(DataDirectory directory) => Refusal.Configuration(
        $"The data directory '{directory.Location}' is a copy: its original was found running at {Original}, and is unharmed. "
        + "To copy a cluster, run 'dike backup create' on it and 'dike backup restore' on a new, empty one. "
        + $"Only if the whole original cluster is gone for good, delete '{directory.DocumentPath(DocumentName)}' and start again.");
}
