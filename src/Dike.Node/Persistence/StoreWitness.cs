using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Persistence;

/// <summary>
/// Keeps a node from forgetting its votes in a store that an application has chosen, whatever care that takes itself. A document says which store it is, and whether it has synced anything: one
/// that comes back empty after that has lost the log, and another one never had it. A store that gives back records is believed. Used by who starts the node, then by the store's thread.
/// </summary>
internal sealed class StoreWitness
{
    /// <summary>The name of the document.</summary>
    public const string DocumentName = "log-store";

    private const byte Format = 1;
    private readonly DataDirectory _directory;

    /// <summary>The store that had the log before this start; empty if none had.</summary>
    private readonly string _before;
    private string _store = "";
    private bool _hasRecords;
    private int _failures;

    /// <summary>Call before the store is opened: that may leave a mark, which must not be taken for another store's after a crash.</summary>
    /// <exception cref="IOException">A document cannot be read or written.</exception>
    public StoreWitness(DataDirectory directory)
    {
        _directory = directory;
        if (directory.ReadDocument(DocumentName) is { } document)
        {
            var reader = new WireReader(document);
            Documents.RequireFormat(reader.Byte(), Format, "note of the log's store");
            (_before, _hasRecords) = (reader.String(int.MaxValue), reader.Bool());
            reader.End();
        }
        else if ((_before = StoreMark.HolderOf(directory) ?? "").Length == 0)
        {
            Write(hasRecords: false);
        }
    }

    /// <summary>Judges what the store has given back, and notes that it keeps the log from now on.</summary>
    /// <param name="store">The store's name.</param>
    /// <param name="records">How many records it has given back.</param>
    /// <exception cref="LogDamagedException">It is empty, and the node has had a log.</exception>
    public void Recovered(string store, long records)
    {
        if (records == 0 && _before.Length > 0 && _before != store)
        {
            throw StoreMark.KeptByAnother(_directory, _before, store);
        }

        if (records == 0 && _hasRecords)
        {
            throw new LogDamagedException(
                $"The log in the store '{store}' is gone, and with it the votes of this node: the store has synced records, and gives back none. {LogDamagedException.WhatToDo}",
                _directory.DocumentPath(DocumentName),
                0)
            {
                IsLoss = true,
            };
        }

        _store = store;
        if (StoreMark.HolderOf(_directory) is null)
        {
            // By this the journal knows that the log is not its own.
            StoreMark.Set(_directory, store);
        }

        if (_before != store || _hasRecords != records > 0)
        {
            Write(records > 0);
        }
    }

    /// <summary>Starts the store. Its first sync is passed on only when the document says that there are records: no vote leaves before that.</summary>
    public void Start(ILogStore log, Action<LogPosition> onSynced, Action<Exception> onFailed)
    {
        void Fail(Exception error)
        {
            if (Interlocked.Increment(ref _failures) == 1)
            {
                onFailed(error);
            }
        }

        log.Start(
            position =>
            {
                if (_hasRecords || (Volatile.Read(ref _failures) == 0 && TryNoteRecords(Fail)))
                {
                    onSynced(position);
                }
            },
            Fail);
    }

    private bool TryNoteRecords(Action<Exception> fail)
    {
        try
        {
            Write(hasRecords: true);
            return true;
        }
        catch (IOException error)
        {
            fail(error);
            return false;
        }
    }

    private void Write(bool hasRecords)
    {
        Documents.Write(_directory, DocumentName, writer =>
        {
            writer.Byte(Format);
            writer.String(_store);
            writer.Bool(hasRecords);
        });
        _hasRecords = hasRecords;
    }
}
