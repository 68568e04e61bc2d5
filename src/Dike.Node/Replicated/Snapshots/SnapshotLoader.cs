using System.Collections.Immutable;
using Dike.Migration;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Builds a group's replicated state from a snapshot, aside from any running state, and believes nothing of it: hash, format, group, machine, order. Called when a fetched
/// snapshot is complete, and when a replica starts from its own, or makes its state anew. The hash is known last: a state under a wrong one is thrown away.
/// </summary>
internal static class SnapshotLoader
{
    /// <param name="content">The snapshot.</param>
    /// <param name="group">Its group.</param>
    /// <param name="type">The group's machine.</param>
    /// <param name="records">The records of a head, if they are not saved yet.</param>
    /// <exception cref="InvalidFrameException">It cannot be used; the message says why.</exception>
    public static RestoredState Load(SnapshotContent content, int group, MachineType type, LayerLease? records = null)
    {
        var tables = RecordTable.Of(type, group);
        try
        {
            return Load(content, group, tables, records);
        }
        catch
        {
            tables.Release();
            throw;
        }
    }

    private static RestoredState Load(SnapshotContent content, int group, RecordTable tables, LayerLease? records)
    {
        var reader = new ContentReader(content);
        RestoredState? state = null;
        try
        {
            byte format = reader.Begin();
            state = reader.SharedKind is null
                ? Read(new Source(reader, content.Info, format, reader, records), group, tables)
                : ReadShared(reader, content, format, tables);
        }
        catch (InvalidFrameException)
        {
            // What makes no sense because it is damaged is called damaged.
            if (reader.IsIntact())
            {
                throw;
            }
        }

        return state is not null && reader.IsIntact() ? state : throw new InvalidFrameException("the hash of its content does not fit");
    }

    /// <summary>The wire name of the machine whose states it has. Only its beginning is read.</summary>
    /// <exception cref="InvalidFrameException">That cannot be used.</exception>
    public static string MachineOf(SnapshotContent content)
    {
        var reader = new ContentReader(content);
        reader.Begin();
        return ContentHeader.Read(reader.Single(SnapshotSection.Header)).Machine;
    }

    /// <summary>Whether its group had no command yet: the first one makes a version active.</summary>
    /// <exception cref="InvalidFrameException">Its beginning cannot be used.</exception>
    public static bool IsUnused(SnapshotContent content)
    {
        var reader = new ContentReader(content);
        byte format = reader.Begin();
        reader.Single(SnapshotSection.Header);
        return ContentStart.ReadVersion(reader.Single(SnapshotSection.Version), format).Version == 0;
    }

    /// <summary>The revision of a snapshot, if it has one. Only its beginning is read.</summary>
    /// <exception cref="InvalidFrameException">That cannot be used.</exception>
    public static Revision? RevisionOf(SnapshotContent content, MachineType type)
    {
        var reader = new ContentReader(content);
        reader.Begin();
        Array.ForEach([SnapshotSection.Header, SnapshotSection.Version, SnapshotSection.Chain], section => reader.Single(section));
        ReadSkipped(reader, content.Info.Slot);
        var tables = new RecordTable(type);
        new RevisionRecord().Load(tables, new StateHash(), reader, content.Info.Slot);
        return tables.Revision.Current;
    }

    /// <summary>A snapshot that this build cannot migrate is still sound: the replica keeps it, and gives it to others.</summary>
    private static void ReadRecords(Source source, RecordTable tables, StateHash hash, Slot slot, Layer? saved, List<byte[]> changes)
    {
        ContentReader reader = source.Reader;
        try
        {
            foreach (RecordKind kind in RecordKinds.All)
            {
                kind.Load(tables, hash, reader, slot);
            }

            if (reader.HasHead)
            {
                SnapshotHead.Load(tables, hash, reader, saved, source.Appended, changes);
            }

            if (reader.SharedKind is null && (reader.HasHead || !reader.HasChanges))
            {
                reader.End();
            }

            if (tables.Revision.IsConverted)
            {
                StateMigration.RequireHistory(tables.Revision.Current!.Schema, tables.Type);
                TableMigration.RequireKinds(tables);
                CallMigration.From(tables.Revision.Current!.Schema, tables.Type)?.Migrate(tables);
            }
        }
        catch (Exception error) when (error is MigrationException or InvalidFrameException && tables.Revision.IsForeign)
        {
            tables.Revision.Refusal = error.Message;
        }
    }

    /// <summary>After a refused migration the later rings stay empty. Such a state serves nothing, and only needs its slot.</summary>
    private static RestoredState ReadShared(ContentReader reader, SnapshotContent content, byte format, RecordTable tables)
    {
        ContentReader appended = reader.RecordsAt is null ? reader : new ContentReader(content);
        appended.Skip(reader.RecordsAt ?? 0);
        RestoredState log = Read(new Source(reader, content.Info, format, appended, null), tables.LogGroup, tables);
        UInt128 hash = log.Hash!.Value;
        List<RestoredState> rings = [];
        foreach (HostedRing ring in reader.Rings.Select(saved => saved.Ring))
        {
            RecordTable table = tables.AddRing(ring);
            rings.Add(tables.Revision.Refusal is null
                ? Read(new Source(reader, content.Info, reader.Begin(), appended, null), ring.Group, table)
                : log with { Tables = table });
            hash = unchecked(hash + StateHash.OfRing(ring, rings[^1].Hash ?? 0));
        }

        if (tables.Revision.Refusal is null)
        {
            appended.End();
        }

        return log with { Rings = rings, Hash = hash, Format = reader.SharedKind!.Value };
    }

    private static RestoredState Read(Source source, int group, RecordTable tables)
    {
        (ContentReader reader, SnapshotInfo info, byte format, _, LayerLease? records) = source;
        MachineType type = tables.Type;
        ReadOnlySpan<byte> header = reader.Single(SnapshotSection.Header);
        Slot slot = reader.HasChanges ? new Slot(Math.Clamp(ContentHeader.Read(header).Slot, 0, info.Slot.Value)) : info.Slot;
        (LogConfiguration configuration, long logTime, long bytesSinceDue) = ReadHeader(header, info with { Slot = slot }, group, type);
        (int version, int level) = ContentStart.ReadVersion(reader.Single(SnapshotSection.Version), format);
        UInt128 chain = ContentStart.ReadChain(reader.Single(SnapshotSection.Chain));
        Slot[] skipped = ReadSkipped(reader, slot);
        var hash = new StateHash(level);
        hash.Append(logTime);
        using LayerLease? saved = format != ContentFormat.Head || reader.RecordsAt is not null ? null
            : records?.Share() ?? type.Disk?.Of(tables.LogGroup).Open(info.Slot, info.ContentHash, tables.Ring?.Group ?? 0)
                ?? throw new InvalidFrameException($"its records are missing from the folder '{RecordStoreSetup.FolderName}'");
        tables.RaiseLevel(level, saved, info.Slot);
        using CultureScope culture = tables.States.EnterCulture();
        tables.Disk?.IsLoading = true;
        List<byte[]> changes = [];
        ReadRecords(source, tables, hash, slot, saved?.Layer, changes);
        tables.Disk?.IsLoading = false;
        var state = new RestoredState(slot, configuration, logTime, bytesSinceDue, version, chain, skipped, tables, hash.End()) { Format = format };
        return reader.HasChanges ? ReadChanges(reader, state, info, group, changes) : state;
    }

    /// <summary>A refused migration has stopped in the middle of the content. Such a state serves nothing, and only needs its slot.</summary>
    private static RestoredState ReadChanges(ContentReader reader, RestoredState first, SnapshotInfo info, int group, List<byte[]> ofHead)
    {
        if (first.Tables.Revision.Refusal is not null)
        {
            return first with { Slot = info.Slot, Hash = null, Format = ContentFormat.WithChanges };
        }

        RestoredState state = SnapshotChanges.Apply(first, group, ofHead.Concat(SnapshotChanges.Read(reader)));
        reader.End();
        return (state.Slot, state.Configuration.Id) == (info.Slot, info.Configuration)
            ? state
            : throw new InvalidFrameException($"its change sets end at slot {state.Slot}, expected {info}");
    }

    private static (LogConfiguration Configuration, long LogTime, long BytesSinceDue) ReadHeader(ReadOnlySpan<byte> item, SnapshotInfo info, int group, MachineType type)
    {
        (int itsGroup, long slot, ConfigurationId configuration, byte[] list, string machine, long logTime, long bytesSinceDue) =
            ContentHeader.Read(item);
        string? fault = MemberFormat.TryRead(list, out ImmutableArray<Member> members);
        fault ??= itsGroup != group ? $"it is of group {itsGroup}, expected {group}"
            : machine != type.Contract.Name ? $"it is of machine {machine}, expected {type.Contract.Name}"
            : slot != info.Slot.Value || configuration != info.Configuration || !members.AsSpan().SequenceEqual(info.Members.AsSpan())
                ? $"it is of slot {slot} in configuration {configuration}, expected {info}"
            : logTime < 0 || bytesSinceDue < 0 ? $"log time {logTime}, {bytesSinceDue} bytes since a snapshot was due"
            : null;
        return fault is null ? (new LogConfiguration(configuration, members), logTime, bytesSinceDue) : throw new InvalidFrameException(fault);
    }

    private static Slot[] ReadSkipped(ContentReader content, Slot applied)
    {
        var skipped = new Slot[content.Section(SnapshotSection.Skipped)];
        for (int index = 0; index < skipped.Length; index++)
        {
            var reader = new WireReader(content.Item());
            skipped[index] = new Slot(reader.Int64());
            reader.End();
            if (skipped[index] > applied || skipped[index] <= (index == 0 ? Slot.None : skipped[index - 1]))
            {
                throw new InvalidFrameException($"skipped slot {skipped[index]} is out of order");
            }
        }

        return skipped;
    }

    /// <param name="Reader">Has begun the content.</param>
    /// <param name="Info">The snapshot.</param>
    /// <param name="Format">That of the content.</param>
    /// <param name="Appended">Reads the records of a head that has them in its file.</param>
    /// <param name="Records">The records of a head, if they are not saved yet.</param>
    private sealed record Source(ContentReader Reader, SnapshotInfo Info, byte Format, ContentReader Appended, LayerLease? Records);
}
