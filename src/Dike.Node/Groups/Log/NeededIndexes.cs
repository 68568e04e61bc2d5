using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>
/// The indexes that a log's procedures read in their entries. The <see cref="ApplyLoop"/> builds them first, one slice in each turn, because an
/// entry would build a missing one at once, and the replica would not answer its peers meanwhile.
/// It does not wait for an index that the heap has no room for, because no key could be deleted then. The leader refuses its procedures instead.
/// </summary>
internal sealed class NeededIndexes(LogRings rings)
{
    private (AppliedRing Ring, int Position)[] _needed = [];
    private int _changes = -1;

    public bool AreBuilt => FindUnbuilt() is null;

    public void BuildSlice()
    {
        if (FindUnbuilt() is var (ring, position))
        {
            ring.States.Indexes!.BuildNeededSlice(position);
        }
    }

    private (AppliedRing Ring, int Position)? FindUnbuilt()
    {
        if (_changes != rings.Changes)
        {
            _changes = rings.Changes;
            _needed = [.. ListNeeded().Distinct()];
        }

        foreach ((AppliedRing ring, int position) in _needed)
        {
            if (ring.States.Indexes is { } indexes && indexes.IsFarFromBuilt(position) && !indexes.LacksMemory)
            {
                return (ring, position);
            }
        }

        return null;
    }

    private IEnumerable<(AppliedRing Ring, int Position)> ListNeeded() =>
        from own in rings.All
        from procedure in own.Contract.Procedures
        where !own.Contract.Find(procedure.Tag)!.IsQuery
        from use in procedure.Uses
        where use.Kind == ProcedureUseKind.Index
        from ring in rings.All
        where ring.Contract == use.Machine && (ring == own || ring.Description.Ring == use.Machine.Name)
        select (ring, Array.FindIndex(ring.Contract.Indexes, index => index.Name == use.Name));
}
