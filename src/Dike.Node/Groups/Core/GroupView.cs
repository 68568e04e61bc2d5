using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// What can be seen of a group on one node between turns besides its places in the log: for whoever checks from outside that replicas agree, that leases exclude each
/// other, and that memory stays bounded. Nothing in the product decides by it.
/// </summary>
/// <param name="Chain">The chained hash of all outcomes through the last applied slot.</param>
/// <param name="SteppedAtMs">The monotonic time of the last input that came with one.</param>
/// <param name="HoldsLease">Whether it would have served a read under a lease at that time.</param>
/// <param name="Commands">Commands that wait for a slot or for its decision.</param>
/// <param name="Queries">Queries that wait for a slot to read at.</param>
/// <param name="Answers">Commands that are applied and whose answers are not there yet.</param>
/// <param name="Sessions">Sessions of callers.</param>
/// <param name="LogSlots">Decided slots of the log behind the last snapshot. What is not decided yet is in flight, not kept.</param>
/// <param name="CommandBytes">What the arguments of the waiting commands take.</param>
/// <param name="SnapshotBlocks">Blocks of snapshots that are on their way to the store.</param>
/// <param name="SnapshotBytesAside">What the states take that are set aside for a snapshot that is not written yet, about.</param>
/// <param name="RareBranches">The rare branches that its consensus core has passed since the start of the process.</param>
internal readonly record struct GroupView(
    UInt128 Chain, long SteppedAtMs, bool HoldsLease, int Commands, int Queries, int Answers, int Sessions, long LogSlots, long CommandBytes, int SnapshotBlocks, long SnapshotBytesAside,
    RareBranches RareBranches);
