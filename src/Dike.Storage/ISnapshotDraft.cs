using Dike.Paxos;

namespace Dike.Storage;

/// <summary>
/// A snapshot on its way into an <see cref="ISnapshotStore"/>, block by block, so that nobody has to hold all of it. The store lists and reads nothing of it before
/// <see cref="Complete"/>; if it is disposed without that, or its process ends, no snapshot is there.
/// </summary>
/// <remarks>One thread at a time. There may be several drafts at once, also of one group.</remarks>
internal interface ISnapshotDraft : IDisposable
{
    /// <summary>The blocks that it has from an earlier process and that need not be written again, in order. None in a store that keeps no drafts over a restart.</summary>
    IReadOnlyList<int> Resumed { get; }

    /// <summary>Writes a block, each once and in any order; one that is <see cref="Resumed"/> may be among them.</summary>
    /// <param name="index">Which, from 0.</param>
    /// <param name="block">Its bytes: as many as were announced for all, fewer only in the last.</param>
    /// <exception cref="DiskFullException">There is no space for it. Dispose the draft: it keeps space from others.</exception>
    /// <exception cref="IOException">It could not be written or synced.</exception>
    void Write(int index, ReadOnlySpan<byte> block);

    /// <summary>Reads a block that was written, and verifies it.</summary>
    /// <param name="index">Which, from 0.</param>
    /// <param name="into">Where it goes; long enough for any block.</param>
    /// <returns>Its length.</returns>
    /// <exception cref="LogDamagedException">It cannot be read, or is not what was written.</exception>
    int Read(int index, Span<byte> into);

    /// <summary>Makes the snapshot durable: it survives any crash once this returns. Of its group the store drops what is older than the last two. The last call but <see cref="IDisposable.Dispose"/>.</summary>
    /// <param name="snapshot">What it is; all its blocks are written.</param>
    /// <exception cref="DiskFullException">There is no space for it. It can be tried again, from the beginning.</exception>
    /// <exception cref="IOException">It could not be written or synced. What was there before is there.</exception>
    void Complete(SnapshotInfo snapshot);
}
