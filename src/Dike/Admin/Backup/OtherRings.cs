using Dike.Client;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>The rings of a cluster that a backup lacks. Restored messages and timers can start their effects.</summary>
internal sealed class OtherRings(IDikeAdmin admin, BackupCalls calls)
{
    /// <summary>Pauses their effects if the cluster is new. If one of them has data, the cluster is in use, and they keep running.</summary>
    /// <returns>The paused rings.</returns>
    public async Task<string[]> PauseIfUnusedAsync(IEnumerable<RingRoute> rings)
    {
        RingPartition[] partitions = RingPartition.AllOf(rings);
        RestoreStatus?[] statuses = await calls.Tools.ForEachAsync(partitions, InspectAsync).ConfigureAwait(false);
        string[] paused = statuses.Any(status => status is { HasData: true })
            ? []
            : [.. partitions.Where((_, index) => statuses[index] is { HasEffects: true }).Select(at => at.Ring).Distinct()];
        foreach (string ring in paused)
        {
            if ((await admin.PauseEffectsAsync(ring, calls.Token).ConfigureAwait(false)).Problems is [var problem, ..])
            {
                throw new DikeUnavailableException(
                    $"The backup is loaded, but stays closed until the effects of ring '{ring}' are paused. Run the restore again. {problem}",
                    CommandId.None,
                    Outcome.Unknown);
            }
        }

        return paused;
    }

    private async Task<RestoreStatus?> InspectAsync(RingPartition at)
    {
        try
        {
            return Payloads.Decode((await calls.ToLeaderAsync(at, BackupAction.Inspect).ConfigureAwait(false)).Value, RestoreStatus.Read);
        }
        catch (DikeException)
        {
            // A ring that is stuck must not hold up the restore of another.
            return null;
        }
    }
}
