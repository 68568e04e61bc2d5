using System.Text;

namespace Dike.Storage.Files;

/// <summary>
/// Moves what a data directory holds into a directory below it. A document says that this is under way until nothing is left to move, so a crash at any step is followed by the rest of them.
/// Used by <see cref="DataDirectory"/>.
/// </summary>
internal static class SettingAside
{
    /// <summary>The folder of the optional record store.</summary>
    public const string RecordsName = "records";

    /// <summary>How the name of each copy starts that a node has set aside.</summary>
    public const string CopyPrefix = "damaged-";

    private const string DocumentName = "set-aside";
    private static readonly string[] Places = ["", JournalFiles.DirectoryName, SnapshotFiles.DirectoryName, RecordsName];

    public static void Begin(DataDirectory directory, string name)
    {
        _ = directory.DocumentPath(name); // Refuses a name that is none.
        directory.WriteDocument(DocumentName, Encoding.UTF8.GetBytes(name));
    }

    /// <summary>Deletes the files of all those copies, durably.</summary>
    public static void DeleteCopies(DataDirectory directory)
    {
        IFileSystem files = directory.Files;
        IEnumerable<string> folders =
            from name in files.DirectoryNames(directory.Location)
            where name.StartsWith(CopyPrefix, StringComparison.Ordinal)
            let copy = Path.Combine(directory.Location, name)
            from place in files.DirectoryNames(copy).Append("").Intersect(Places)
            select Path.Combine(copy, place);
        foreach (string folder in folders)
        {
            files.FileNames(folder).ToList().ForEach(name => files.Delete(Path.Combine(folder, name)));
            files.SyncDirectory(folder);
        }
    }

    /// <summary>Moves what is left to move, if anything is.</summary>
    /// <returns>Where everything is, or null if nothing was to be set aside.</returns>
    public static string? Finish(DataDirectory directory)
    {
        if (directory.ReadDocument(DocumentName) is not { } name)
        {
            return null;
        }

        IFileSystem files = directory.Files;
        string document = directory.DocumentPath(DocumentName);
        string aside = Path.Combine(directory.Location, Encoding.UTF8.GetString(name));
        foreach (string place in Places)
        {
            string from = Path.Combine(directory.Location, place);
            string to = Path.Combine(aside, place);
            files.CreateDirectory(from);
            files.CreateDirectory(to);
            foreach (string file in files.FileNames(from))
            {
                if (file != DataDirectory.LockName && Path.Combine(from, file) != document)
                {
                    files.Rename(Path.Combine(from, file), Path.Combine(to, file));
                }
            }

            // The new names first: a file that is in neither directory after a crash would be lost.
            files.SyncDirectory(to);
            files.SyncDirectory(from);
        }

        files.Delete(document);
        files.SyncDirectory(directory.Location);
        return aside;
    }
}
