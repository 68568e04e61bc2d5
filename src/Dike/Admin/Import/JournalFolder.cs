namespace Dike.Import;

/// <summary>
/// The journals of one ring, command and id. It finds an earlier import by its rows, so a file is recognized after it was renamed, sorted or edited.
/// </summary>
internal sealed class JournalFolder(string directory, string scope) : IDisposable
{
    private const int RowsPerPass = 100_000;
    private const string NewId = "To apply every row of this file regardless, give a new --id (Id).";

    private readonly FileStream _lock = Lock(Path.Combine(directory, scope + ".lock"));

    /// <summary>Makes the directory for its owner alone, unless it exists.</summary>
    public static DirectoryInfo Create(string path) => OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path)
        : Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    /// <summary>The journal that these rows continue, or null if they are new.</summary>
    /// <exception cref="InvalidDataException">Sending them could apply a row twice.</exception>
    public async Task<ImportJournal?> FindAsync(ImportIdentity identity, RowSpool rows, Func<Task<bool>> isRingEmpty)
    {
        List<ImportJournal> all = [.. Directory.GetFiles(directory, scope + "-*.journal").Order().Select(path => new ImportJournal(path))];
        foreach (ImportJournal unused in all.FindAll(one => one.Marks.All(mark => mark.Status == RowStatus.Unsent)))
        {
            File.Delete(unused.Path);
            all.Remove(unused);
        }

        ILookup<bool, ImportJournal> byIsHere = all.ToLookup(one => one.Identity.Place == identity.Place);

        // No import begins while another is unfinished, and none shares a row with an earlier one. So equal rows need no search.
        List<ImportJournal> related = [.. byIsHere[true].Where(one => one.Identity.Rows == identity.Rows && one.IsFinished)];
        if (related.Count == 0)
        {
            related.AddRange(byIsHere[true].Where(one => !one.IsFinished));
            related.AddRange(Related([.. byIsHere[true].Except(related)], identity, rows));
        }

        related.ForEach(journal => RequireSameRows(journal, rows));
        if (related.Count == 0 && Related([.. byIsHere[false]], identity, rows).Count > 0 && !await isRingEmpty().ConfigureAwait(false))
        {
            throw ImportFaults.Refuse(
                $"Rows of this file were imported into another cluster or ring. If this one was restored from that, it may have them. {NewId}");
        }

        return related.LastOrDefault();
    }

    /// <summary>Whether the directory has served an import into this ring, with any command and id.</summary>
    public bool KnowsRing(ImportIdentity identity) => File.Exists(RingMark(identity));

    public ImportJournal Create(ImportIdentity identity)
    {
        File.Open(RingMark(identity), FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
        return ImportJournal.Create(Path.Combine(directory, $"{scope}-{identity.Name}.journal"), identity);
    }

    public void Dispose() => _lock.Dispose();

    private string RingMark(ImportIdentity identity) => Path.Combine(directory, $"{identity.Place:x16}.ring");

    private static FileStream Lock(string path)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException error) when (File.Exists(path))
        {
            throw new IOException($"Nothing was sent. Another import with this command is running and holds '{path}'. Wait for its end.", error);
        }
    }

    /// <summary>The journals of the same file, and those that may have applied one of the rows.</summary>
    private static List<ImportJournal> Related(List<ImportJournal> journals, ImportIdentity identity, RowSpool rows)
    {
        List<ImportJournal> found = journals.FindAll(one => one.Identity.Bytes == identity.Bytes);
        HashSet<ulong> hashes = [];
        foreach (ulong[] part in rows.Read().TakeWhile(_ => found.Count < journals.Count).Select(row => row.Hash).Chunk(RowsPerPass))
        {
            hashes.Clear();
            hashes.UnionWith(part);
            found.AddRange(journals.FindAll(one => !found.Contains(one)
                && one.Marks.Any(mark => mark.Status is RowStatus.Applied or RowStatus.InFlight && hashes.Contains(mark.Hash))));
        }

        return found;
    }

    /// <summary>Only unsent rows may change. A rejected row may not, because its copy among the rejects could be imported too.</summary>
    private static void RequireSameRows(ImportJournal journal, RowSpool spool)
    {
        using IEnumerator<ImportRow> rows = spool.Read().GetEnumerator();
        foreach (RowMark mark in journal.Marks)
        {
            bool hasRow = rows.MoveNext();
            if (mark.Status != RowStatus.Unsent && (!hasRow || rows.Current.Hash != mark.Hash))
            {
                throw Differs(hasRow ? $"line {rows.Current.Line} differs from the row that it sent" : "this file has fewer rows");
            }
        }

        if (journal.IsFinished && rows.MoveNext())
        {
            throw Differs($"the rows from line {rows.Current.Line} on are new");
        }

        InvalidDataException Differs(string how)
        {
            (string state, string advice) = journal.IsFinished
                ? ("has already sent rows of this file", "Fix rejected rows in its rejects file, and put new rows into a file of their own.")
                : ("is unfinished", "Finish it with its own file and options first.");
            return ImportFaults.Refuse($"Import {journal.Identity.Name} {state}, but {how}. {advice} {NewId}");
        }
    }
}
