using System.Text;

namespace Dike.Storage;

/// <summary>
/// The document that says which store holds a node's log, apart from the store's own files: if those are gone, or another store is configured, the node would otherwise start with an empty log
/// and forget its votes. A store reads it when it is opened, so that it refuses before it makes any file, and sets it before the first record. For one that does not, the node sets it.
/// </summary>
public static class StoreMark
{
    internal const string DocumentName = "store";

    /// <summary>The name of <see cref="WriteAheadLog"/>, whose mark is the 8 bytes of the journal's id.</summary>
    internal const string Journal = "journal";
    private const string Prefix = "kept by ";

    /// <summary>Whether a store has held the log of this directory before. If so, its files must be there.</summary>
    /// <param name="directory">The node's directory.</param>
    /// <param name="store">The store's own name, as in <see cref="Set"/>.</param>
    /// <returns>False if no store has.</returns>
    /// <exception cref="LogDamagedException">Another store has.</exception>
    public static bool IsSet(DataDirectory directory, string store)
    {
        ArgumentNullException.ThrowIfNull(directory);
        ArgumentException.ThrowIfNullOrEmpty(store);
        string? holder = HolderOf(directory);
        return holder is null || holder == store ? holder is not null : throw KeptByAnother(directory, holder, store);
    }

    /// <summary>Notes that a store holds the log from now on. Call it when the store's files are durable, before the first record.</summary>
    /// <param name="directory">The node's directory.</param>
    /// <param name="store">The store's name, the same for good.</param>
    /// <exception cref="IOException">It could not be written.</exception>
    public static void Set(DataDirectory directory, string store)
    {
        ArgumentNullException.ThrowIfNull(directory);
        ArgumentException.ThrowIfNullOrEmpty(store);
        directory.WriteDocument(DocumentName, Encoding.UTF8.GetBytes(Prefix + store));
    }

    /// <summary>The name of the store that holds the log, or null if none has yet.</summary>
    /// <exception cref="LogDamagedException">The document is damaged.</exception>
    internal static string? HolderOf(DataDirectory directory) => directory.ReadDocument(DocumentName) switch
    {
        null => null,
        { Length: sizeof(ulong) } => Journal,
        byte[] mark => Encoding.UTF8.GetString(mark)[Prefix.Length..],
    };

    internal static LogDamagedException KeptByAnother(DataDirectory directory, string holder, string store) => new(
        $"The log in '{directory.Location}' is kept by the store '{holder}', not by '{store}', with which this node would start empty and forget its votes. " +
        $"Configure '{holder}' again, or start the node with an empty directory, so that it comes back as a new member. Nothing was changed.",
        directory.DocumentPath(DocumentName),
        0);
}
