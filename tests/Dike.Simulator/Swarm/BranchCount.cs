using Dike.Paxos;

namespace Dike.Testing.Swarm;

/// <summary>How often a rare branch of the consensus core was passed.</summary>
/// <param name="Branch">Its name, as in <see cref="RareBranch"/>.</param>
/// <param name="Seeds">Seeds that passed it.</param>
internal sealed record BranchCount(string Branch, int Seeds);
