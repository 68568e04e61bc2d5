using System.Collections.Immutable;
using Dike.Client;
using Dike.Compatibility;
using Dike.Migration;
using static System.FormattableString;

namespace Dike.Backup;

/// <summary>Words the <see cref="DikeRestoreForecast"/>. Pure.</summary>
/// <param name="manifest">The backup.</param>
/// <param name="options">The operator's choices.</param>
/// <param name="erased">The keys that are left out.</param>
/// <param name="survey">The counts of the items that are loaded.</param>
internal sealed class RestoreForecaster(BackupManifest manifest, RestoreOptions options, ErasedKeys erased, RestoreSurvey survey)
{
    /// <summary>The rings as they will be.</summary>
    public required ImmutableArray<BackupRing> Rings { get; init; }

    /// <summary>The build of the new cluster.</summary>
    public required NodeBuild Build { get; init; }

    public required NodeTerms Terms { get; init; }

    /// <summary>The rings whose keys expire, in the backup and in the build.</summary>
    public required string[] Expiring { get; init; }

    public required string[] MissingRings { get; init; }

    /// <summary>Whether an interrupted run has begun to load the backup.</summary>
    public required bool IsResumed { get; init; }

    /// <summary>A backup in an earlier format does not say which rings it left out, but it has the contracts of all machines.</summary>
    public static string[] FindMissingRings(BackupManifest manifest, bool namesThem)
    {
        if (namesThem)
        {
            return [.. manifest.Omitted];
        }

        IEnumerable<string> machines =
            from build in manifest.Builds
            from text in build.Contracts.Split('\n')
            let line = ContractLine.Parse(text)
            where line is { Kind: LineKind.Machine, IsRetired: false }
            select line.Machine;
        return [.. machines.Except(manifest.Rings.Select(ring => ring.Machine))];
    }

    public DikeRestoreForecast Make() => new()
    {
        Rings = Rings,
        ExpiringKeys = options.RestartIdleTimes ? 0 : Rings.Sum(ring => survey.Of(ring.Name).IdleKeys),
        MissingRings = [.. MissingRings],
        Warnings = [.. Expiries(), .. BrokenLinks(), .. AddedMembers()],
        Notes = [.. Repeats(), .. Erasures(), .. Restarts(), .. RestoreCheck.Guesses(manifest, Build)],
    };

    private static string Count(long count, string noun) => Invariant($"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    private IEnumerable<string> Expiries()
    {
        foreach (BackupRing ring in Rings.Where(ring => !options.RestartIdleTimes && survey.Of(ring.Name).IdleKeys > 0))
        {
            RestoreSurvey.Counts counts = survey.Of(ring.Name);
            bool isExact = !counts.HasUnreadTimes && Terms.IdlePeriods.Any(period => period.Machine == ring.Machine);
            string remedy = counts.HasUnreadTimes
                ? "restore into a build with a longer ExpireAfter"
                : "restore with --restart-idle (in code: RestoreOptions.RestartIdleTimes)";
            yield return Invariant($"Ring '{ring.Name}': {(isExact ? "" : "up to ")}{counts.IdleKeys:N0} of {Count(ring.Keys, "key")} will expire ")
                + "at once, because the time since the backup counts as idle. Only OnExpiry or an overdue timer can keep one. "
                + $"To keep all, {remedy}.";
        }
    }

    private IEnumerable<string> Restarts()
    {
        foreach (string ring in options.RestartIdleTimes ? Expiring : [])
        {
            yield return $"Ring '{ring}': the idle times restart when the load begins, which keeps {Count(survey.Of(ring).IdleKeys, "key")} "
                + "from expiring at once." + (IsResumed ? " The keys that the interrupted run has loaded count as idle since that run." : "");
        }
    }

    private IEnumerable<string> BrokenLinks()
    {
        if (MissingRings.Length > 0)
        {
            yield return $"The backup lacks {BackupNotices.NamesOf(MissingRings)} of the old cluster. {BackupNotices.RiskOf(MissingRings)} "
                + "Restore a backup of all rings, unless these have no such links.";
        }
    }

    private IEnumerable<string> AddedMembers() =>
        from writer in manifest.Writers().Where(one => one.Partitions.Any(partition => partition.Keys > 0))
        from member in new NameReuse(writer.Schema, MachineSchema.Parse(Build.Contracts, writer.Ring.Machine)).Doubtful
        group member by writer.Ring.Machine into added
        select $"The backup of {added.Key} lacks {string.Join(", ", added.Distinct())}, so the restore sets initial values there. That is right "
            + "for a new member. It is wrong for a renamed one whose earlier name now belongs to another member, and Dike cannot tell these apart "
            + "without contract files. In that case, restore with the build that was backed up, and deploy the later builds in order.";

    private IEnumerable<string> Repeats()
    {
        yield return Invariant($"Every command since {new DateTimeOffset(manifest.CreatedAt, TimeSpan.Zero):u} is lost. ")
            + "If a client repeats one, it runs again, even with its idempotency key.";
        foreach (BackupRing ring in Rings)
        {
            RestoreSurvey.Counts counts = survey.Of(ring.Name);
            if (counts.OverdueTimers + counts.Messages > 0)
            {
                yield return $"Ring '{ring.Name}': {Count(counts.OverdueTimers, "overdue timer")} and {Count(counts.Messages, "pending message")} "
                    + "will run at once, even if the old cluster has run them.";
            }

            if (counts.Effects > 0)
            {
                yield return $"Ring '{ring.Name}': {Count(counts.Effects, "pending effect")} will run after 'dike outbox resume', "
                    + "even if the old cluster has run them. Effects keep their ids.";
            }
        }

        if (manifest.HasEvents)
        {
            yield return "After 'dike outbox resume', consumers get again the backup's events that they have consumed since.";
        }
    }

    private IEnumerable<string> Erasures()
    {
        foreach (BackupRing ring in Rings.Where(ring => options.ErasedKeys.ContainsKey(ring.Name)))
        {
            long found = manifest.Rings.First(one => one.Name == ring.Name).ToInfo().Keys - ring.Keys;
            yield return Invariant($"Ring '{ring.Name}': the backup has {found:N0} of the {Count(erased.CountIn(ring.Name), "erased key")}. ")
                + "The restore leaves out their states, timers, effects, events, dead letters and the messages to them.";
        }

        if (Rings.Sum(ring => survey.Of(ring.Name).RequestsForErased) is > 0 and long requests)
        {
            yield return $"The erased keys still get the backup's requests and replies ({Count(requests, "message")}), because a key may wait "
                + "for them. A request can create its key again, so run your erasing command after the restore.";
        }

        if (erased.Count > 0 && manifest.HasIdempotencyKeys)
        {
            yield return "Results under idempotency keys are restored, and may hold data of the erased keys until they expire.";
        }

        if (erased.Count > 0 && Rings.Any(ring => ring.Machine == UniqueOwners.Machine))
        {
            yield return "The unique values of the erased keys stay taken until you release them.";
        }

        string[] unlisted =
        [
            .. manifest.Rings.Where(ring => ring.Machine != UniqueOwners.Machine && !manifest.IsPartitionScoped(ring))
                .Select(ring => ring.Name).Except(options.ErasedKeys.Keys),
        ];
        if (unlisted.Length > 0)
        {
            yield return $"Keys that were erased since the backup return in {BackupNotices.NamesOf(unlisted)}. The restore cannot know "
                + "whether there are any. To leave them out, list them with --erased RING=FILE (in code: RestoreOptions.ErasedKeys).";
        }
    }
}
