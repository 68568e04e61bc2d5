using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>
/// Which rings of a shared log belong to a backup. One entry may change several of them, and no fence holds that back. So the first capture takes
/// them all at one slot. The leader knows them from the fences, which all come before any capture.
/// </summary>
internal sealed class SharedCuts
{
    /// <summary>A client that dies releases nothing.</summary>
    private const int MostCuts = 64;

    private readonly List<Cut> _cuts = [];

    /// <summary>A hosted ring is fenced for a backup that has it.</summary>
    public void Add(ulong backup, GroupHost ring)
    {
        Cut? cut = Find(backup, ring);
        if (cut is null)
        {
            _cuts.RemoveRange(0, Math.Max(0, _cuts.Count + 1 - MostCuts));
            _cuts.Add(cut = new Cut(backup, ring.Log, ring.Core.Log.LeadsIn));
        }

        if (!cut.IsTaken && cut.Ballot == ring.Core.Log.LeadsIn)
        {
            cut.Rings.Add(ring);
        }
    }

    /// <returns>The rings to capture now, which are none after the first time. Null if another leader may have fenced some.</returns>
    public GroupHost[]? Take(ulong backup, GroupHost ring)
    {
        if (Find(backup, ring) is not { } cut || cut.Ballot != ring.Core.Log.LeadsIn || !cut.Rings.Contains(ring))
        {
            return null;
        }

        if (cut.IsTaken)
        {
            return [];
        }

        cut.IsTaken = true;
        cut.Rings.RemoveWhere(other => other.Core.AppliedRing.IsClosed);
        return [.. cut.Rings.OrderBy(other => other.Description.Group.Value)];
    }

    public void Release(ulong backup) => _cuts.RemoveAll(cut => cut.Backup == backup);

    private Cut? Find(ulong backup, GroupHost ring) => _cuts.Find(cut => cut.Backup == backup && cut.Log == ring.Log);

    private sealed record Cut(ulong Backup, GroupHost Log, Ballot? Ballot)
    {
        public HashSet<GroupHost> Rings { get; } = [];

        public bool IsTaken { get; set; }
    }
}
