using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Node.Stored;

/// <summary>How a node keeps records on disk.</summary>
/// <param name="Open">Opens or creates the store in the folder <see cref="FolderName"/> of the data directory, which has no subfolders.</param>
/// <param name="MovesToMemory">Whether the store is only read, until each group has a snapshot that does not need it.</param>
internal sealed record RecordStoreSetup(Func<DataDirectory, IRecordStore> Open, bool MovesToMemory = false)
{
    public const string FolderName = SettingAside.RecordsName;

    /// <summary>How much a layer gathers for one write. The simulator makes it tiny.</summary>
    public int BatchBytes { get; init; } = 256 << 10;

    /// <summary>How long a snapshot's records are kept for a replica that has stopped asking for them.</summary>
    public int ServedSeconds { get; init; } = 30;
}
