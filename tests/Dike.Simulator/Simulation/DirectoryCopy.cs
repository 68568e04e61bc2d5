using System.Collections.Immutable;
using Dike.Storage;
using Dike.Testing.Virtual;

namespace Dike.Testing.Simulation;

/// <summary>All that a node's data directory holds at a moment at which no process uses it: what a backup has.</summary>
/// <param name="Incarnation">Whose directory it is.</param>
/// <param name="Boot">The starts that it has counted.</param>
/// <param name="Starts">Their ids, the last one first.</param>
/// <param name="Store">The log and the files.</param>
internal sealed record DirectoryCopy(ulong Incarnation, ulong Boot, ImmutableArray<ulong> Starts, StoreCopy Store);

/// <summary>A copy of a <see cref="SimulatedStore"/>.</summary>
/// <param name="Records">What must be read back from it, with positions.</param>
/// <param name="Files">All files of its disk.</param>
internal sealed record StoreCopy(ImmutableArray<(long Position, LogRecord Record)> Records, VirtualDisk Files);
