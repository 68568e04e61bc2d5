using System.Collections.Immutable;
using Dike.Compatibility;
using Dike.Migration;
using Dike.Uniqueness;
using static System.FormattableString;

namespace Dike.Backup;

/// <summary>Words the <see cref="DikeRestoreForecast"/>. Pure.</summary>
/// <param name="manifest">The backup.</param>
/// <param name="options">The operator's choices.</param>
/// <param name="erased">The keys that are left out.</param>
/// <param name="survey">The counts of the items that are loaded.</param>
internal sealed class RestoreForecaster(BackupManifest manifest, RestoreOptions options, ErasureList erased, RestoreSurvey survey)
{
    private const int MostNamed = 20;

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

    /// <summary>
    /// A backup in an earlier format does not say which rings it left out, but it has the contracts of all machines. A machine need not have a
    /// ring, so only those count that have one in the new cluster.
    /// </summary>
    /// <param name="manifest">The backup.</param>
    /// <param name="declared">The rings that the new cluster has or declares.</param>
    public static string[] InferMissingRings(BackupManifest manifest, IEnumerable<(string Name, string Machine)> declared)
    {
        IEnumerable<string> machines =
            from build in manifest.Builds
            from text in build.Contracts.Split('\n')
            let line = ContractLine.Parse(text)
            where line is { Kind: LineKind.Machine, IsRetired: false }
            select line.Machine;
        string[] lacking = [.. machines.Except(manifest.Rings.Select(ring => ring.Machine))];
        return [.. declared.Where(ring => lacking.Contains(ring.Machine)).Select(ring => ring.Name).Distinct()];
    }

    public DikeRestoreForecast Make()
    {
        ImmutableArray<string> warnings = [.. Expiries(), .. BrokenLinks(), .. AddedMembers(), .. NearMatches(), .. DeletedLetters()];
        return new()
        {
            Rings = Rings,
            ExpiringKeys = options.RestartIdleTimes ? 0 : Rings.Sum(ring => survey.Of(ring.Name).IdleKeys),
            MissingRings = [.. MissingRings],
            Warnings = warnings,
            Notes = [.. Repeats(), .. Erasures(), .. UnusedLists(), .. UnknownErasures(), .. Restarts(), .. RestoreCheck.Guesses(manifest, Build)],
            IsRefused = !warnings.IsEmpty && !options.AcceptWarnings,
        };
    }

    private static string Count(long count, string noun) => Invariant($"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    private static string Quote(string key) => $"'{ErrorText.ShortKey(key)}'";

    private static string FirstOf(string[] names) =>
        string.Join(", ", names.Take(MostNamed)) + (names.Length > MostNamed ? Invariant($", and {names.Length - MostNamed:N0} more") : "");

    private static string TimeOf(BackupManifest backup) => Invariant($"{new DateTimeOffset(backup.CreatedAt, TimeSpan.Zero):u}");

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
                + Invariant($"at once or within {RestoreSurvey.ExpiryMinutes} minutes, because the time since the backup counts as idle. ")
                + $"Until clients return, only OnExpiry, a timer or pending work can keep one. To keep all, {remedy}.";
        }
    }

    private IEnumerable<string> Restarts()
    {
        foreach (string ring in options.RestartIdleTimes ? Expiring : [])
        {
            yield return $"Ring '{ring}': the idle times restart when the load begins, which keeps {Count(survey.Of(ring).IdleKeys, "key")} "
                + "from expiring early." + (IsResumed ? " The keys that the interrupted run has loaded count as idle since that run." : "");
        }
    }

    private IEnumerable<string> BrokenLinks()
    {
        if (MissingRings.Length > 0)
        {
            yield return $"The backup lacks {BackupNotices.NamesOf(MissingRings)}. {BackupNotices.RiskOf(MissingRings)} "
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

    private IEnumerable<string> NearMatches() =>
        from list in options.ErasedKeys
        let near = Unmatched(list.Key).Where(key => erased.NearlyMatches(list.Key, key)).Select(Quote).ToArray()
        where near.Length > 0
        select $"Ring '{list.Key}': {Count(near.Length, "erased key")} will return, because of spaces or quotes in the list: "
            + $"{FirstOf(near)}. The restore takes each line exactly as it is. Correct the list.";

    private IEnumerable<string> DeletedLetters()
    {
        foreach (BackupRing ring in Rings.Where(ring => survey.Of(ring.Name).RejectedLetters.Count > 0))
        {
            List<WorkItem> letters = survey.Of(ring.Name).RejectedLetters;
            yield return $"Ring '{ring.Name}': the restore deletes {Count(letters.Count, "dead letter")} that erased keys had rejected, "
                + $"from {FirstOf([.. letters.Select(SourceOf).Distinct()])}. Check whether they still need a refund.";
        }

        // The text leaves out the erased key.
        static string SourceOf(WorkItem letter) => letter.PeerRing.Length == 0 ? "an effect"
            : letter.PeerKey == letter.Key ? $"the same key of ring '{letter.PeerRing}'"
            : $"key {Quote(letter.PeerKey)} of ring '{letter.PeerRing}'";
    }

    private IEnumerable<string> Unmatched(string ring) => options.ErasedKeys[ring].Where(key => !erased.Matches(ring, key)).Distinct();

    private IEnumerable<string> UnusedLists()
    {
        foreach ((string ring, IReadOnlyCollection<string> keys) in options.ErasedKeys)
        {
            if (keys.Count == 0)
            {
                yield return $"Ring '{ring}': its list of erased keys is empty, which says that there are none to add. If there are, they return.";
            }
            else if (Unmatched(ring).Select(Quote).ToArray() is { Length: > 0 } unmatched)
            {
                yield return $"Ring '{ring}': the backup has no match for {Count(unmatched.Length, "listed key")}: {FirstOf(unmatched)}. "
                    + "That is right for a key that did not exist at the time of the backup.";
            }
        }
    }

    private IEnumerable<string> Repeats()
    {
        yield return $"Every command since {TimeOf(manifest)} is lost. If a client repeats one, it runs again, even with its idempotency key.";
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
        foreach ((BackupRing ring, ManifestRing stored) in Rings.Zip(manifest.Rings))
        {
            long found = stored.ToInfo().Keys - ring.Keys;
            int count = erased.CountIn(ring.Name);
            if (found + count > 0)
            {
                yield return $"Ring '{ring.Name}': the restore applies {Count(count, "erasure")}, which leaves out {Count(found, "key")}.";
            }
        }

        if (erased.Places.Count > 0)
        {
            yield return "Run 'dike purge' after the restore, because stored results may hold data of the erased keys.";
        }
    }

    private IEnumerable<string> UnknownErasures()
    {
        string[] unlisted =
        [
            .. manifest.Rings.Where(ring => ring.Machine != UniqueContract.Name && !manifest.IsPartitionScoped(ring))
                .Select(ring => ring.Name).Except(options.ErasedKeys.Keys),
        ];
        if (erased.Newer is { } newer)
        {
            yield return $"The newer backup knows the erasures of the 30 days before {TimeOf(newer)}, from feature level 7 on and up to 100,000 "
                + "a partition, unless the key was created again. Other erased keys return, unless you list them with --erased RING=FILE.";
            unlisted = [.. unlisted.Except(newer.Rings.Select(ring => ring.Name))];
        }

        if (unlisted.Length > 0)
        {
            yield return $"Keys that were erased since the backup return in {BackupNotices.NamesOf(unlisted)}. The restore cannot know whether "
                + "there are any. To leave them out, name a newer backup with --erased-in, or list them with --erased RING=FILE "
                + "(in code: RestoreOptions.NewerBackup and ErasedKeys).";
        }
    }
}
