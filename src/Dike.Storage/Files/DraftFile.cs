using System.Diagnostics;

namespace Dike.Storage.Files;

/// <summary>
/// The file of a snapshot that is not complete. It is open only during a call: a draft is forgotten where its group halts or its node ends, and
/// must not keep the next process from what is left of it.
/// </summary>
internal sealed class DraftFile(SnapshotFiles store, IFileSystem files, string path, GroupId group)
{
    private readonly Pace _pace = new(store.Rest);
    private (TimeSpan Took, long EndedAt) _lastWrite;
    private long _taken;

    public string Path => path;

    public bool IsMade { get; set; }

    /// <summary>Whether it has become a snapshot, or was discarded.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Writes whole pages, after it has left the disk to others for as long as the last write has used it.</summary>
    /// <exception cref="DiskFullException">There is no space for them.</exception>
    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        TimeSpan owed = _lastWrite.Took - Stopwatch.GetElapsedTime(_lastWrite.EndedAt);
        if (owed > TimeSpan.Zero)
        {
            _pace.Rest(owed);
        }

        long begun = Stopwatch.GetTimestamp();
        WriteAtOnce(bytes, offset);
        _lastWrite = (Stopwatch.GetElapsedTime(begun), Stopwatch.GetTimestamp());
    }

    /// <exception cref="DiskFullException">There is no space for them.</exception>
    public void WriteAtOnce(ReadOnlySpan<byte> bytes, long offset)
    {
        using AlignedBuffer place = new(BlockFormat.RoundUp(bytes.Length));
        bytes.CopyTo(place.Span);
        place.Span[bytes.Length..].Clear();
        store.RequireSpace(group, place.Span.Length);
        try
        {
            using IStorageFile file = IsMade ? files.Open(path, writable: true) : files.Create(path);
            file.Write(place.Span, offset);
        }
        catch (IOException error) when (DiskFullException.IsCauseOf(error))
        {
            throw store.NoSpace(group, error.Message, error);
        }

        IsMade = true;
    }

    /// <returns>False if the file ends too early.</returns>
    /// <exception cref="LogDamagedException">The disk cannot read it.</exception>
    public bool TryRead(Span<byte> into, long offset)
    {
        try
        {
            using IStorageFile file = files.Open(path, writable: false);
            return file.Read(into, offset) == into.Length;
        }
        catch (IOException error)
        {
            // The caller reads while it loads a state, where any other exception is the machine's fault and halts the group.
            throw new LogDamagedException($"The disk cannot read '{path}' at offset {offset}: {error.Message}", path, offset, error);
        }
    }

    public LogDamagedException Differs(long offset) =>
        new($"The disk does not give back what was written to '{path}' at offset {offset}.", path, offset);

    public void SyncName() => files.SyncDirectory(System.IO.Path.GetDirectoryName(path)!);

    /// <summary>It takes so much more of the disk.</summary>
    public void NoteGrowth(long bytes)
    {
        store.NoteDraft(bytes);
        _taken += bytes;
    }

    public void End()
    {
        NoteGrowth(-_taken);
        IsOver = true;
    }

    public void Discard()
    {
        if (IsOver)
        {
            return;
        }

        End();
        try
        {
            files.Delete(path);
        }
        catch (IOException)
        {
            // The next opening deletes it. Whoever gives up a draft does so because something else has failed, and that is what is to be heard of.
        }
    }
}
