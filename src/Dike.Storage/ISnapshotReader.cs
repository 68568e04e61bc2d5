using Dike.Paxos;

namespace Dike.Storage;

/// <summary>A snapshot of an <see cref="ISnapshotStore"/>, read block by block, so that nobody has to hold all of it.</summary>
/// <remarks>One thread at a time.</remarks>
internal interface ISnapshotReader : IDisposable
{
    /// <summary>What it is.</summary>
    SnapshotInfo Snapshot { get; }

    /// <summary>The length of its blocks; the last one may be shorter.</summary>
    int BlockBytes { get; }

    /// <summary>Reads a block and verifies it.</summary>
    /// <param name="index">Which, from 0; one that is there.</param>
    /// <param name="into">Where it goes; long enough for any block.</param>
    /// <returns>Its length.</returns>
    /// <exception cref="LogDamagedException">It is damaged; the message names file and block.</exception>
    int Read(int index, Span<byte> into);
}
