using Dike.Compatibility;

namespace Dike.Backup;

/// <summary>Refuses a backup that does not fit a cluster's builds or rings.</summary>
internal static class RestoreCheck
{
    public static DikeConfigurationException Refusal(string reason) => new($"{reason} Nothing was restored.", CommandId.None);

    /// <summary>Any node may get any replica, so each must read all that each source node wrote.</summary>
    public static void RequireReadable(BackupManifest manifest, IEnumerable<NodeBuild> targets)
    {
        IEnumerable<string> conflicts =
            from target in targets.DistinctBy(build => build.Contracts)
            let readers = new ContractSet(target.Contracts)
            from source in manifest.Builds
            let writers = new ContractSet(source.Contracts)
            from ring in manifest.Rings
            let partitions = ring.Partitions.Where(partition => partition.Node == source.Node).ToArray()
            where partitions.Length > 0
            let conflict = FindConflict(writers.Find(ring.Machine), readers.Find(ring.Machine), partitions)
            where conflict is not null
            select $"Node '{target.Node}' cannot read the backup of {ring.Machine}: {conflict}.";
        if (conflicts.FirstOrDefault() is { } first)
        {
            throw new ContractMismatchException(
                $"{first} Nothing was restored. Start the nodes with the build that was backed up, or a compatible later one.", CommandId.None);
        }
    }

    public static void RequireLayout(ManifestRing ring, RingRoute existing)
    {
        if (existing.Machine != ring.Machine || existing.Partitions.Length != ring.Partitions.Length)
        {
            throw Refusal(
                $"Ring '{ring.Name}' has {existing.Partitions.Length} partitions of {existing.Machine}, and the backup has {ring.Partitions.Length} "
                + $"of {ring.Machine}. Start a new cluster that lacks the ring, or declares it with Partitions = {ring.Partitions.Length}.");
        }
    }

    private static string? FindConflict(ContractSheet? writer, ContractSheet? reader, PartitionSummary[] partitions)
    {
        if (writer?.Head is null)
        {
            // A machine without generated code has no contract to compare.
            return null;
        }

        if (reader?.Head is not { } head)
        {
            return "the machine is not registered there";
        }

        if (!ContractDiff.ReadsStatesOf(writer, reader))
        {
            return ContractDiff.FindConflictOfState(writer, reader) ?? "a newer build wrote state that this build does not know";
        }

        if (partitions.FirstOrDefault(one => one.Version > 0 && (one.Version < head.MinVersion || one.Version > head.Version)) is { } other)
        {
            return FormattableString.Invariant($"the state has version {other.Version}, and the build runs {head.MinVersion} to {head.Version}");
        }

        return partitions.SelectMany(partition => partition.TimerCommands).Distinct()
            .Where(name => reader.Find(LineKind.Command, name)?.Kind != LineKind.Command
                || ContractDiff.OfArguments(writer, reader, name).Any(change => change.Verdict == ChangeVerdict.Incompatible))
            .Select(name => $"a timer runs the command {name}, which is missing or has other parameters")
            .FirstOrDefault();
    }
}
