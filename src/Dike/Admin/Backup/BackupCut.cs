using Dike.Client;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>The partitions of one attempt at a backup, and the fences that keep their captures from splitting a transaction.</summary>
/// <remarks>
/// A backup of chosen rings cannot rely on the coordinators, because one in another ring may not answer. It checks instead that no chosen partition
/// took part in another group's transaction during the captures. Fencing the coordinators that do answer only makes that likely.
/// </remarks>
internal sealed class BackupCut(BackupCalls calls, string[] chosen, UnusedRings unused)
{
    private static readonly TimeSpan OthersTimeout = TimeSpan.FromSeconds(1);

    private readonly ReadOnlyMemory<byte> _asCoordinator = chosen.Length == 0 ? default : Payloads.Encode(new FenceScope(false, [.. chosen]).Write);
    private readonly ReadOnlyMemory<byte> _asParticipant = chosen.Length == 0 ? default : Payloads.Encode(new FenceScope(true, []).Write);
    private RingPartition[] _partitions = [];
    private RingPartition[] _others = [];
    private long[] _slots = [];

    /// <summary>The wanted rings that are <see cref="UnusedRings"/>.</summary>
    public RingRoute[] LeftOut { get; private set; } = [];

    /// <summary>The rings that were not chosen.</summary>
    public string[] Omitted { get; private set; } = [];

    public RoutingTable Narrow(RoutingTable table) => table with
    {
        Rings = table.Rings.RemoveAll(ring => (chosen.Length > 0 && !chosen.Contains(ring.Name)) || LeftOut.Any(ring.HasLayoutOf)),
    };

    /// <summary>Whether a ring that was left out may have served since the survey. It had no fence.</summary>
    public async Task<bool> MayMissARingAsync() => (await unused.AmongAsync(LeftOut).ConfigureAwait(false)).Length < LeftOut.Length;

    /// <summary>Finds every leader first, so that transactions do not wait for a backup that cannot succeed.</summary>
    /// <returns>The table with the rings to back up.</returns>
    public async Task<RoutingTable> SurveyAsync()
    {
        RoutingTable all = await calls.ReadRingsAsync().ConfigureAwait(false);
        IEnumerable<string> names = all.Rings.Select(ring => ring.Name);
        if (chosen.Except(names).ToArray() is [var missing, ..])
        {
            throw new DikeConfigurationException(
                $"There is no ring '{missing}' to back up. The cluster has: {string.Join(", ", names.DefaultIfEmpty("none"))}.", CommandId.None);
        }

        Omitted = chosen.Length == 0 ? [] : [.. names.Except(chosen)];
        RingRoute[] leaderless = [.. Narrow(all).Rings.Where(ring => ring.Partitions.Any(partition => partition.Leader is null))];
        LeftOut = await unused.AmongAsync(leaderless).ConfigureAwait(false);
        RoutingTable table = Narrow(all);
        _partitions = RingPartition.AllOf(table.Rings);
        await calls.Tools.ForEachAsync(_partitions, RequireLeaderAsync).ConfigureAwait(false);
        RingPartition[] others = RingPartition.AllOf(all.Rings.Except(table.Rings).Except(LeftOut));
        bool[] answers = await calls.Tools.ForEachAsync(others, at => TryOtherAsync(at, BackupAction.Inspect, 0)).ConfigureAwait(false);
        _others = [.. others.Where((_, index) => answers[index])];
        return table;
    }

    public async Task FenceAsync(int fenceMs)
    {
        _slots = await calls.Tools.ForEachAsync([.. _partitions, .. _others], at => StepAsync(at, BackupAction.Fence, fenceMs, _asCoordinator))
            .ConfigureAwait(false);
        if (chosen.Length > 0)
        {
            _slots = await calls.Tools.ForEachAsync(_partitions, at => StepAsync(at, BackupAction.Fence, 0, _asParticipant)).ConfigureAwait(false);
        }
    }

    public async Task UnfenceAsync()
    {
        await calls.Tools
            .ForEachAsync(_partitions.Zip(_slots).ToArray(), pair => StepAsync(pair.First, BackupAction.Unfence, pair.Second, _asParticipant))
            .ConfigureAwait(false);
        await calls.Tools.ForEachAsync(_others, at => TryOtherAsync(at, BackupAction.Unfence, long.MaxValue)).ConfigureAwait(false);
    }

    private async Task<long> StepAsync(RingPartition at, BackupAction action, long number, ReadOnlyMemory<byte> scope)
    {
        CallResult answer = await calls.ToLeaderAsync(at, action, number, scope).ConfigureAwait(false);
        return answer.Slot;
    }

    private async Task<CallResult> RequireLeaderAsync(RingPartition at)
    {
        try
        {
            return await calls.ToLeaderAsync(at, BackupAction.Inspect).ConfigureAwait(false);
        }
        catch (DikeUnavailableException error)
        {
            throw new DikeUnavailableException(
                $"{error.Message} To back up without ring '{at.Ring}', name the other rings with --ring (BackupOptions.Rings).",
                CommandId.None,
                inner: error);
        }
    }

    private async Task<bool> TryOtherAsync(RingPartition at, BackupAction action, long number)
    {
        try
        {
            await (calls with { Timeout = OthersTimeout }).ToLeaderAsync(at, action, number).ConfigureAwait(false);
            return true;
        }
        catch (DikeException)
        {
            return false;
        }
    }
}
