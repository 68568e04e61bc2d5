using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Makes an index a function of the states as they are now, so that apply may read it: it is built, and all changed keys are packed.
/// Steps run in place, so that includes the procedure's own changes.
/// </summary>
internal static class ProcedureIndexes
{
    /// <returns>Null if that has stopped the steps.</returns>
    public static LocalIndex? Open(StepRunner steps, RingSteps ring, IndexRange range)
    {
        AppliedRing applier = ring.AppliedRing;
        if (applier.Transactions.HasLocks(onlyInDoubt: steps.IsReading))
        {
            steps.Wait(new Obstacle(ObstacleKind.LockedRing, applier));
            return null;
        }

        IndexTable indexes = applier.States.Indexes!;
        int position = indexes.Find(range)!.Value;
        if (!steps.IsReading)
        {
            indexes.BuildAtOnce(position);
        }
        else if (indexes.FindDelay(position) is { } delay)
        {
            steps.Wait(new Obstacle(ObstacleKind.Unready, applier) { Reason = delay });
            return null;
        }

        LocalIndex index = indexes.Built(range);
        if (!steps.IsReading)
        {
            indexes.Followed.CatchUp(index);
        }

        if ((indexes.PackChanged()?.Key ?? index.FindUnreadable()) is { } key)
        {
            steps.Refuse(StoredResult.Failed(steps.Slot, new InvalidOperationException(
                $"The index {range.Name} cannot read the state of key '{ErrorText.ShortKey(key)}' of {applier.Contract.Name}. "
                + "Change or forget it.")));
            return null;
        }

        return index;
    }
}
