using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>How far all earlier runs of a node have applied a group's log. It takes a clean stop or an <see cref="OutputGate"/>.</summary>
/// <param name="Applied">No command after both this slot and the replica's snapshot was answered.</param>
/// <param name="Revision">
/// If a later run has ended without a clean stop: the id of a revision that its build could not apply. Only commands of that revision
/// are vouched for then. Otherwise 0.
/// </param>
internal readonly record struct CleanStop(Slot Applied, ulong Revision)
{
    public bool Covers(Revision? revision) => Revision == 0 || Revision == revision?.Id;
}
