using System.Text;
using Dike.Node.Backups;
using Dike.Node.Replicated;
using Dike.Settings;
using Dike.Wire;

namespace Dike.Node;

/// <summary>Checks all options once, before anything is changed. Every message names the option, its value and what to do.</summary>
internal sealed class OptionsCheck(DikeNodeOptions options)
{
    private const int MaxNameLength = 64;

    private readonly List<SettingProblem> _problems = [.. options.ReadProblems];

    /// <summary>Checks the options, rewrites their addresses as <c>host:port</c> and loads the certificates. May be repeated.</summary>
    /// <exception cref="DikeConfigurationException">Lists every setting that could not be read and every option that is wrong.</exception>
    public static void Validate(DikeNodeOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options is { Node: null } or { Cluster: null } or { Client: null } or { Limits: null })
        {
            throw Refusal.Configuration("One of the options Node, Cluster, Client and Limits is null: leave it at its default.");
        }

        // Nodes that start together in one process may share their ClusterOptions.
        lock (options.Cluster)
        {
            if (Invalid(options) is { } reason)
            {
                throw Refusal.Configuration(reason);
            }

            AddressCheck.Normalize(options.Node, options.Cluster.Seeds);
        }

        options.Certificates = options.HasTls ? SecurityCheck.LoadCertificates(options) : null;
    }

    /// <summary>Why the options cannot be used, one line for each problem, or null.</summary>
    public static string? Invalid(DikeNodeOptions options)
    {
        var check = new OptionsCheck(options);
        check.Name("Dike:Node:Name", options.Node.Name);
        check.Name("Dike:Cluster:Name", options.Cluster.Name);
        check.DataDirectory("Dike:Node:DataDirectory", options.Node.DataDirectory);
        check._problems.AddRange(AddressCheck.Problems(options.Node, options.Cluster.Seeds));
        check.Seeds(options.Cluster);
        check.Times();
        check.Rebalancing(options.Cluster);
        check.Machines(options.StateMachines);
        check._problems.AddRange(options.StateMachines.ProcedureRings.Problems);
        check.Limits(options.Limits);
        check.Backups(options.Backups);
        check._problems.AddRange(SecurityCheck.Problems(options));
        check.LevelLimit();
        return check._problems.Count == 0 ? null : string.Join(Environment.NewLine, check._problems);
    }

    private void Name(string path, string? name)
    {
        bool isLegal = name is { Length: >= 1 and <= MaxNameLength }
            && name.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.');
        Require(isLegal, path, $"is {SettingText.Quote(name)}: give 1 to {MaxNameLength} letters, digits, '-', '_' or '.'");
    }

    private void DataDirectory(string path, string directory)
    {
        string value = SettingText.Quote(directory);
        if (Require(!string.IsNullOrWhiteSpace(directory), path, $"is {value}: name a directory that belongs to this node alone, for its journal"))
        {
            // Taken literally, such a path puts the journal outside the intended volume. Data that is already there must still open.
            bool needsShell = directory[0] is '~' or '$' or '%' or '"' or '\'' || directory != directory.Trim();
            Require(
                !needsShell || Path.Exists(directory),
                path,
                $"is {value}: '~', variables, quotes and outer white space are taken literally. Write the path out, or create that directory first");
        }
    }

    private void Seeds(ClusterOptions cluster) => Require(
        cluster is not { HasEmptySeedsSetting: true, Seeds.Count: 0 },
        "Dike:Cluster:Seeds",
        "is empty, so a node without data would bootstrap a cluster of its own: list the seeds, or remove the setting to run one node");

    private void LevelLimit()
    {
        Require(
            options.Cluster.MaxFeatureLevel is null or >= FeatureLevels.Floor,
            "Dike:Cluster:MaxFeatureLevel",
            $"is {options.Cluster.MaxFeatureLevel}, and no cluster runs below feature level {FeatureLevels.Floor}: remove the setting. "
            + $"If this cluster is below that level, first restart its nodes one by one with Dike 0.6 and the setting at {FeatureLevels.Floor}. "
            + "Or stop all nodes, copy their data directories as the way back, and start all with this build");
    }

    private void Times()
    {
        TimeSpan shortest = TimeSpan.FromMilliseconds(5);
        bool hasHeartbeat = Range("Dike:HeartbeatInterval", options.HeartbeatInterval, shortest, TimeSpan.FromSeconds(5));
        TimeSpan heartbeat = hasHeartbeat ? options.HeartbeatInterval : shortest;
        Range("Dike:ElectionTimeout", options.ElectionTimeout, 4 * heartbeat, TimeSpan.FromMinutes(1), " (at least 4 times HeartbeatInterval)");
        Range("Dike:Lease", options.Lease, TimeSpan.Zero, TimeSpan.FromSeconds(10));
        Range("Dike:Shards", options.ShardCount, 0, 64);
        Range("Dike:LeaseDriftPercent", options.LeaseDriftPercent, 1, 100);
        Range("Dike:BufferedInterval", options.BufferedInterval, TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1));
        Range("Dike:DiskProbeInterval", options.DiskProbeInterval ?? TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromHours(1));
        Range("Dike:MaxStopDelay", options.MaxStopDelay, TimeSpan.Zero, TimeSpan.FromHours(1));
        Range("Dike:CollectionPause", options.CollectionPause, TimeSpan.Zero, TimeSpan.FromSeconds(1));
        Range("Dike:Client:Timeout", options.Client.Timeout, TimeSpan.FromMilliseconds(1), TimeSpan.FromHours(1));
    }

    private void Rebalancing(ClusterOptions cluster)
    {
        if (options.Node.Zone is not "")
        {
            Name("Dike:Node:Zone", options.Node.Zone);
        }

        Range("Dike:Cluster:MaxMoves", cluster.MaxMoves, 1, 64);
        Range("Dike:Cluster:MoveBytesPerSecond", cluster.MoveBytesPerSecond, 1 << 20, 1 << 30);
        if (cluster.ReplaceAfter is { } time && options.ElectionTimeout.Duration() <= TimeSpan.FromMinutes(1))
        {
            Range("Dike:Cluster:ReplaceAfter", time, 10 * options.ElectionTimeout, TimeSpan.FromDays(30), " (at least 10 times ElectionTimeout)");
        }
    }

    private void Machines(StateMachineCollection machines)
    {
        string registered = machines.Names.Count == 0 ? "none" : string.Join(", ", machines.Names);
        string durabilities = string.Join(", ", Enum.GetNames<Durability>());
        foreach (string name in machines.Names)
        {
            MachineType type = machines.Find(name)!;
            string? part = type.MissingPart;
            Require(
                part is null,
                $"The state machine {name}",
                $"lacks {part}, which Dike generates: an earlier Dike compiled it, or a generator failed. "
                + $"Recompile {type.Assembly.GetName().Name} with this Dike");
        }

        foreach ((string name, StateMachineOptions machine) in machines.Options)
        {
            string path = $"Dike:StateMachines:{name}";
            string[] matches = [.. machines.Names.Where(known => known.Equals(name, StringComparison.OrdinalIgnoreCase))];
            Require(
                matches is not [], path, $"is no state machine of this node. Registered are: {registered}. Correct the name or register the class");
            Require(matches.Length < 2, path, $"matches {string.Join(" and ", matches)}, because settings ignore case: remove these options");
            Require(Enum.IsDefined(machine.Durability), $"{path}:Durability", $"is {machine.Durability}: give {durabilities}");
            bool isRelease = machine.LoggedBy is null or StateMachineOptions.FirstRelease or StateMachineOptions.SecondRelease;
            Require(isRelease, $"{path}:LoggedBy", $"is '{machine.LoggedBy}': give 0.1 or 0.2");
            bool namesRelease = machine.AcceptUpgrade is null || Version.TryParse(machine.AcceptUpgrade, out _);
            Require(namesRelease, $"{path}:AcceptUpgrade", $"is '{machine.AcceptUpgrade}': give the release of Dike, as {options.Release}");
            Range($"{path}:MaxResidentKeys", machine.MaxResidentKeys, 1, int.MaxValue);
            Require(machine.MaxResidentBytes is null or > 0, $"{path}:MaxResidentBytes", $"is {machine.MaxResidentBytes}: give a size above 0");
            Require(machine.EventRetention >= TimeSpan.FromMinutes(1), $"{path}:EventRetention", $"is {machine.EventRetention}: give 1m or more");
            Require(machine.MaxEventBytes is >= 4 << 10 and <= 1 << 30, $"{path}:MaxEventBytes", $"is {machine.MaxEventBytes}: give 4KiB to 1GiB");
            Range($"{path}:Partitions", machine.Partitions ?? 1, 1, FrameLimits.MaxPartitions);
            Require(machine.Replicas is null or 1 or 3 or 5, $"{path}:Replicas", $"is {machine.Replicas}: give 1, 3 or 5");
            string? unusable = machine.Settings is { } settings ? MachineSettings.TryRead(settings, out _) : null;
            Require(unusable is null, $"{path}:Settings", $"{unusable}");
        }
    }

    private void Limits(LimitOptions limits)
    {
        const int LargestFrame = 256 << 20;
        Range("Dike:Client:MaxInFlight", options.Client.MaxInFlight, 1, 1 << 20);
        Range("Dike:Client:MaxQueuedBytes", options.Client.MaxQueuedBytes, 0, 1 << 30);
        Range("Dike:Client:MaxWatches", options.Client.MaxWatches, 1, 1 << 20);
        Range("Dike:Limits:MaxInFlight", limits.MaxInFlight, 1, 1 << 20);
        Range("Dike:Limits:MaxWatches", limits.MaxWatches, 1, 1 << 20);
        Range("Dike:Limits:MaxNodeInFlightBytes", limits.MaxNodeInFlightBytes, 1 << 20, 1 << 30);
        Range("Dike:Limits:MaxConnectionInFlightBytes", limits.MaxConnectionInFlightBytes, 1 << 20, 1 << 30);
        int contracts = Encoding.UTF8.GetByteCount(options.StateMachines.Contracts);
        bool hasFrame = Range("Dike:Limits:MaxFrameBytes", limits.MaxFrameBytes, 64 << 10, LargestFrame)
            && Range("Dike:Limits:MaxFrameBytes", limits.MaxFrameBytes, 2 * contracts, LargestFrame, " (twice the contracts of all machines)");
        int frame = hasFrame ? limits.MaxFrameBytes : LargestFrame;
        Range("Dike:Limits:MaxCommandBytes", limits.MaxCommandBytes, 1 << 10, frame / 2, " (at most half of MaxFrameBytes)");
        Range("Dike:Limits:MaxTimers", limits.MaxTimers, 0, 1 << 24);
        Range("Dike:Limits:MaxHandlerTime", limits.MaxHandlerTime, TimeSpan.FromSeconds(1), TimeSpan.FromDays(1));
        Range("Dike:Limits:IdempotencyRetention", limits.IdempotencyRetention, TimeSpan.FromMinutes(1), TimeSpan.FromDays(365));
        Range("Dike:Limits:MaxIdempotencyBytes", limits.MaxIdempotencyBytes, 4 << 10, 1 << 30);
        Range("Dike:Limits:MaxOutboxBytes", limits.MaxOutboxBytes, 4 << 10, 1 << 30);
        Range("Dike:Limits:MaxMemoryPercent", limits.MaxMemoryPercent, 20, 100);
        Range("Dike:Limits:MaxConnections", limits.MaxConnections, 1, 1 << 20);
        Range("Dike:Limits:MaxPendingHandshakes", limits.MaxPendingHandshakes, 8, 1 << 16);
        Range("Dike:Limits:HandshakeTimeout", limits.HandshakeTimeout, TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1));
    }

    private void Backups(DikeBackupPlan plan)
    {
        if (plan.IsEnabled && plan.FindFault(options.Node.DataDirectory) is { } fault)
        {
            Require(false, "Dike:Backups:Location", fault);
        }

        if (options is { IsDevelopment: false, Platform.HasThreads: true })
        {
            BackupsOfProduction(plan);
        }

        if (Range("Dike:Backups:Every", plan.Every, TimeSpan.FromSeconds(1), TimeSpan.FromDays(365)))
        {
            Range("Dike:Backups:KeepFor", plan.KeepFor, plan.Every, TimeSpan.FromDays(10_000), " (at least Every)");
        }

        Range("Dike:Backups:MaxNodeMemoryBytes", plan.MaxNodeMemoryBytes, BackupOptions.MinNodeMemoryBytes, 1L << 40);
    }

    private void BackupsOfProduction(DikeBackupPlan plan)
    {
        const string Setting = "Dike:Backups:Location";
        if (!plan.IsEnabled)
        {
            bool isSetEmpty = options.TypedValues.TryGetValue(Setting, out (string Text, object Value) typed) && typed.Text is "";
            Require(!isSetEmpty, Setting, "is empty, as from an unset variable, so no backup would be taken: name a location, or remove the setting");
            return;
        }

        // From another working directory, the node would begin a second series, and never prune the first.
        bool isAnchored = S3Location.IsUrl(plan.Location) || Path.IsPathFullyQualified(plan.Location) || Path.Exists(plan.Location);
        Require(isAnchored, Setting, $"is the relative path {SettingText.Quote(plan.Location)}, which does not exist here: give a full path");
    }

    private bool Range<T>(string path, T value, T least, T most, string note = "")
        where T : IComparable<T>
    {
        // Code may have replaced the value that was read.
        bool isAsTyped = options.TypedValues.TryGetValue(path, out (string Text, object Value) typed) && typed.Value.Equals(value);
        string shown = isAsTyped ? SettingText.Quote(typed.Text) : $"{value}";
        return Require(value.CompareTo(least) >= 0 && value.CompareTo(most) <= 0, path, $"is {shown}: give {least} to {most}{note}");
    }

    /// <summary>Records the first problem of a setting, and returns whether it has none.</summary>
    private bool Require(bool isValid, string path, string reason)
    {
        if (_problems.Exists(problem => problem.Path.Equals(path, StringComparison.OrdinalIgnoreCase)))
        {
            return false;
        }

        if (!isValid)
        {
            _problems.Add(new SettingProblem(path, reason));
        }

        return isValid;
    }
}
