using System.Buffers;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>One kind of record in the <see cref="RecordTable"/>: a section of a snapshot and, if it is backed up, a kind of backup item.</summary>
internal abstract class RecordKind(SnapshotSection section)
{
    /// <summary>Null if a backup leaves these records out.</summary>
    public virtual BackupItemKind? InBackup => null;

    /// <summary>Whether the section is there without records, too. A new kind's is not, so that groups without it keep their bytes.</summary>
    protected virtual bool IsAlwaysThere => false;

    /// <summary>Whether the section has exactly one record, and no count in the hash.</summary>
    protected virtual bool IsSingle => false;

    /// <summary>Adds the records to a hash, and to a snapshot if <paramref name="content"/> is stored.</summary>
    public void Save(RecordTable table, StateHash hash, ContentWriter content)
    {
        int count = Count(table);
        if (count > 0 || IsAlwaysThere)
        {
            hash.Section(section, IsSingle ? null : count);
            content.Section(section, count);
            SaveAll(table, hash, content);
        }
    }

    /// <summary>Reads the records from a snapshot of slot <paramref name="applied"/>, and adds them to the hash.</summary>
    /// <exception cref="InvalidFrameException">The content is invalid.</exception>
    public void Load(RecordTable table, StateHash hash, ContentReader content, Slot applied)
    {
        int count = 0;
        if (IsAlwaysThere || content.IsNext(section))
        {
            count = content.Section(section);
            if (IsSingle && count != 1)
            {
                throw new InvalidFrameException($"section {section} has {count} items, expected 1");
            }

            hash.Section(section, IsSingle ? null : count);
        }

        LoadAll(table, hash, content, count, applied);
    }

    /// <summary>The backup items of the records as they are now. Each is encoded when it is asked for, and valid until the next.</summary>
    public virtual IEnumerable<BackupItem> Capture(RecordTable table, out int count)
    {
        count = 0;
        return [];
    }

    /// <summary>Adds the record of a backup item, of which <paramref name="reader"/> has read the kind and the key.</summary>
    /// <returns>False if the table has that record already, or takes no such item.</returns>
    /// <exception cref="InvalidFrameException">The item is invalid. The message becomes replicated state.</exception>
    public virtual bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot) => false;

    protected abstract int Count(RecordTable table);

    protected abstract void SaveAll(RecordTable table, StateHash hash, ContentWriter content);

    protected abstract void LoadAll(RecordTable table, StateHash hash, ContentReader content, int count, Slot applied);
}

/// <summary>Records that are saved all at once. Those that are backed up must be immutable.</summary>
internal abstract class RecordKind<T>(SnapshotSection section) : RecordKind(section)
{
    /// <summary>Whether records have messages, which are stored but not hashed: another build, or a library, may word them anew.</summary>
    protected virtual bool HasMessages => false;

    public sealed override IEnumerable<BackupItem> Capture(RecordTable table, out int count)
    {
        T[] records = InBackup is null ? [] : [.. ForBackup(table)];
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        count = records.Length;
        return records.Select(record =>
        {
            output.ResetWrittenCount();
            string key = WriteItem(writer, record);
            return new BackupItem(InBackup!.Value, key, output.WrittenMemory);
        });
    }

    /// <summary>In an order that depends on the content alone.</summary>
    protected abstract IEnumerable<T> All(RecordTable table);

    protected abstract void Write(WireWriter writer, T record, bool hasMessages);

    protected abstract T Read(ref WireReader reader);

    /// <summary>Fills a new table from a snapshot. It must enumerate <paramref name="records"/> once, to their end.</summary>
    protected abstract void Add(RecordTable table, IEnumerable<T> records, Slot applied);

    protected virtual IEnumerable<T> ForBackup(RecordTable table) => All(table);

    /// <returns>The key that the record belongs to, or an empty one.</returns>
    protected virtual string WriteItem(WireWriter writer, T record)
    {
        Write(writer, record, hasMessages: true);
        return "";
    }

    protected sealed override void SaveAll(RecordTable table, StateHash hash, ContentWriter content)
    {
        ContentWriter hashed = HasMessages ? new(cutter: null) : content;
        int count = 0;
        foreach (T record in All(table))
        {
            Write(hashed.Item, record, hasMessages: false);
            hashed.EndItem(hash);
            if (HasMessages && content.IsStored)
            {
                Write(content.Item, record, hasMessages: true);
                content.EndItem();
            }

            count++;
        }

        Invariant.Require(count == Count(table), $"{count} records of {this}, {Count(table)} announced");
    }

    protected sealed override void LoadAll(RecordTable table, StateHash hash, ContentReader content, int count, Slot applied)
    {
        var hashed = new ContentWriter(cutter: null);
        Add(table, Records(), applied);
        Invariant.Require(count == 0, $"{count} records of {this} were not loaded");

        IEnumerable<T> Records()
        {
            for (; count > 0; count--)
            {
                var reader = new WireReader(content.Item());
                T record = Read(ref reader);
                reader.End();
                Write(hashed.Item, record, hasMessages: false);
                hashed.EndItem(hash);
                yield return record;
            }
        }
    }
}
