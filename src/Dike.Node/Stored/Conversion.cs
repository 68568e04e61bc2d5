using Dike.Paxos;

namespace Dike.Node.Stored;

/// <summary>What this build has made of a snapshot of another one. The next snapshot needs only its changes converted.</summary>
/// <param name="Revision">The id of the snapshot's revision.</param>
/// <param name="Slot">Its slot.</param>
/// <param name="Source">Its records.</param>
/// <param name="Result">The same as this build exports them.</param>
/// <param name="MigratedHash">The hash of the states that were migrated.</param>
internal sealed record Conversion(ulong Revision, Slot Slot, Layer Source, Layer Result, ulong MigratedHash);
