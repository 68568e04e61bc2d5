using Dike.Paxos;

namespace Dike.Node.Groups.Divergence;

/// <summary>A member whose log came to something else than that of this replica.</summary>
/// <param name="Member">The member.</param>
/// <param name="Evidence">Where they differ first, and both hashes.</param>
/// <param name="IsOutvoted">Whether a majority agrees with this replica. Until then it may as well be the wrong one.</param>
internal sealed record Difference(ReplicaId Member, string Evidence, bool IsOutvoted);
