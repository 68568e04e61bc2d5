using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <param name="Text">Why a snapshot failed, and what to do.</param>
/// <param name="Unexportable">The slot whose state cannot be exported; <see cref="Slot.None"/> if another try may succeed.</param>
internal sealed record SnapshotFailure(string Text, Slot Unexportable);
