using Dike.Storage;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Persistence;

/// <summary>A node's log together with the way to end it as a crash would.</summary>
/// <param name="Log">The log.</param>
/// <param name="Abandon">Drops what is queued and lets go of the files.</param>
internal sealed record NodeStore(ILogStore Log, Action Abandon)
{
    /// <summary>Has what was appended written, on the calling thread if its argument says so and that is possible; true if it was. A store that begins to write with the append has nothing to do here.</summary>
    public Func<bool, bool> Write { get; init; } = static _ => false;

    /// <summary>Sees to it that an application's store does not make the node forget its votes; null for the journal, which does that itself.</summary>
    public StoreWitness? Witness { get; init; }

    /// <summary>Starts the log, which has given back so many records.</summary>
    /// <exception cref="IOException">It cannot be written, or is not the one that has this node's votes.</exception>
    public void Start(long records, Action<LogPosition> onSynced, Action<Exception> onFailed)
    {
        if (Witness is null)
        {
            Log.Start(onSynced, onFailed);
            return;
        }

        Witness.Recovered(Log.GetType().Name, records);
        Witness.Start(Log, onSynced, onFailed);
    }

    /// <summary>The journal in files.</summary>
    public static NodeStore OpenJournal(DataDirectory directory, StoreIdentity identity, ILogger logger) =>
        OpenJournal(directory, identity, logger, new WriteAheadLogOptions { TargetBytes = NodePlatform.Default.Budgets.Journal });

    public static NodeStore OpenJournal(DataDirectory directory, StoreIdentity identity, ILogger logger, WriteAheadLogOptions sizes)
    {
        WriteAheadLog journal = WriteAheadLog.Open(directory, identity, sizes, logger);
        journal.WaitForWrite();
        return new NodeStore(journal, journal.Abandon) { Write = journal.Write };
    }
}

/// <summary>Opens the log of a node. The seam behind which tests put a slow, failing or forgetful disk.</summary>
internal delegate NodeStore OpenStore(DataDirectory directory, StoreIdentity identity, ILogger logger);
