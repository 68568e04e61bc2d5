using System.Buffers;
using System.Collections.Immutable;
using Dike.Client;
using Dike.Compatibility;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>
/// Restores one backup through the groups' logs: checks, forecasts, closes all partitions, loads all, then opens all. Each group knows how far it
/// has come, so a second run continues where the first ended.
/// </summary>
internal sealed class RestoreRun(IDikeAdmin admin, BackupCalls calls, BackupManifest manifest, RestorePlan plan, RestoreSource source)
{
    private const int WindowBytes = 8 << 20;

    /// <summary>An entry is rarely dropped, so most polls do not send its step again.</summary>
    private const int PollsPerStep = 6;

    private static readonly TimeSpan RecheckTimeout = TimeSpan.FromSeconds(2);

    /// <summary>An answer that comes sooner is a program's, and is not worth another pass over the backup.</summary>
    private static readonly TimeSpan InstantAnswer = TimeSpan.FromSeconds(1);

    /// <summary>In a busy ring more keys expire every second, so a higher count alone is news only after this time.</summary>
    private static readonly TimeSpan SlowAnswer = TimeSpan.FromMinutes(1);

    private readonly Target[] _targets =
        [.. plan.Rings.SelectMany(ring => ring.Partitions.Select((summary, index) => new Target(new RingPartition(ring.Name, index), summary)))];

    private int _payloadBytes;
    private NodeBuild[] _builds = [];
    private NodeTerms _terms = new([], []);

    /// <summary>See <see cref="RestoreCheck.IdFor"/>.</summary>
    private ulong _idOfBuild;

    private bool Converts => _idOfBuild != manifest.Id;

    private long Now => calls.Tools.Time.GetUtcNow().UtcTicks;

    public static async Task<BackupInfo> RunAsync(IDikeAdmin admin, Stream stream, RestoreOptions options, CancellationToken cancellationToken)
    {
        var tools = ToolChannel.Of(admin);
        long start = stream.Position;
        long now = tools.Time.GetUtcNow().UtcTicks;
        BackupReader reader = await BackupReader.OpenAsync(stream, cancellationToken).ConfigureAwait(false);
        BackupManifest manifest = reader.Manifest;
        var plan = new RestorePlan(manifest, options.Partitions);
        var source = new RestoreSource(stream, start, manifest, options, cancellationToken);
        var survey = new RestoreSurvey(manifest, now);
        if (options.NewerBackup is { } newer)
        {
            await source.Erased.ReadNewerAsync(newer, cancellationToken).ConfigureAwait(false);
        }

        reader.Editor = source.NewEditor(now);
        await reader.ReadPagesAsync(CountAsync, BackupStage.Verifying, options.Progress).ConfigureAwait(false);
        plan.Reduce(reader.Editor);
        survey.AddDeleted(reader.Editor.RejectedLetters);
        var run = new RestoreRun(admin, new BackupCalls(tools, "The restore", manifest.Id, cancellationToken), manifest, plan, source);
        RoutingTable table = await run.CheckAsync(FeatureLevels.Floor).ConfigureAwait(false);
        if (run.Converts)
        {
            await run.ConvertAsync(await source.ReopenAsync(now).ConfigureAwait(false), take: null, options.Progress).ConfigureAwait(false);
        }

        IEnumerable<(string, string)> declared =
            table.Rings.Select(ring => (ring.Name, ring.Machine)).Concat(run._terms.Unsized.Select(ring => (ring.Name, ring.Name)));
        string[] missing = reader.NamesOmittedRings ? [.. manifest.Omitted] : RestoreForecaster.InferMissingRings(manifest, declared);
        DikeRestoreForecast forecast = await run.TellAsync(() => run.ForecastAsync(table, survey, missing, options), options).ConfigureAwait(false);
        BackupInfo info = reader.Info with { Forecast = forecast };
        return options.DryRun ? info : await run.WriteAsync(table, info, options).ConfigureAwait(false);

        Task CountAsync(ReadOnlyMemory<byte> page)
        {
            survey.AddWork(page);
            return plan.CountAsync(page);
        }
    }

    /// <summary>Keys grow idle while an operator decides, so the forecast is made again afterwards, and told again if it has become worse.</summary>
    /// <returns>The forecast that was told last.</returns>
    private async Task<DikeRestoreForecast> TellAsync(Func<Task<DikeRestoreForecast>> make, RestoreOptions options)
    {
        DikeRestoreForecast told = await make().ConfigureAwait(false);
        while (options.OnForecast is { } tell)
        {
            long toldAt = Now;
            await tell(told, calls.Token).ConfigureAwait(false);
            var waited = TimeSpan.FromTicks(Now - toldAt);
            if (options.DryRun || waited < InstantAnswer)
            {
                break;
            }

            DikeRestoreForecast later = await make().ConfigureAwait(false);
            bool isWorse = later.Warnings.Length > told.Warnings.Length || (waited >= SlowAnswer && later.ExpiringKeys > told.ExpiringKeys);
            if (!isWorse)
            {
                break;
            }

            told = later;
        }

        return told;
    }

    private async Task<DikeRestoreForecast> ForecastAsync(RoutingTable table, RestoreSurvey survey, string[] missing, RestoreOptions options)
    {
        var contracts = new ContractSet(_builds[0].Contracts);
        ManifestRing[] expiring =
        [
            .. manifest.Rings.Where(ring => ring.Partitions.Any(partition => source.Idle.Covers(partition.Group))
                && contracts.Find(ring.Machine)?.Find(LineKind.Command, GeneratedCommands.Expire) is not null),
        ];
        if (expiring.Length > 0)
        {
            Dictionary<int, long> periods = expiring.SelectMany(
                ring => ring.Partitions,
                (ring, partition) => (partition.Group, _terms.IdlePeriods.FirstOrDefault(one => one.Machine == ring.Machine).Ticks)).ToDictionary();
            BackupReader reader = await source.ReopenAsync(Now, keepsIdleTimes: true).ConfigureAwait(false);
            await survey.CountIdleKeysAsync(reader, source.Idle, periods, Now).ConfigureAwait(false);
        }

        return new RestoreForecaster(manifest, options, source.Erased, survey)
        {
            Rings = [.. manifest.Rings.Zip(plan.Rings, Resulting)],
            Build = _builds[0],
            Terms = _terms,
            Expiring = [.. expiring.Select(ring => ring.Name)],
            MissingRings = missing,
            IsResumed = _targets.Any(target => target.Status.Offset > 0),
        }.Make();

        BackupRing Resulting(ManifestRing stored, ManifestRing planned) => stored.ToInfo() with
        {
            Partitions = planned.Partitions.Length,
            Replicas = table.Rings.FirstOrDefault(ring => ring.Name == planned.Name)?.Partitions.Max(partition => partition.Members.Length)
                ?? ReplicasOf(planned, table, options.Replicas),
            Keys = planned.ToInfo().Keys,
            Timers = planned.ToInfo().Timers,
        };
    }

    private async Task<BackupInfo> WriteAsync(RoutingTable table, BackupInfo info, RestoreOptions options)
    {
        ImmutableArray<string> warnings = info.Forecast!.Warnings;
        if (info.Forecast.IsRefused)
        {
            throw RestoreCheck.Refusal(
                $"The restore has warnings. {string.Join(' ', warnings)} "
                + "To restore regardless, add --yes (in code: RestoreOptions.AcceptWarnings).");
        }

        BackupReader reader = await source.ReopenAsync(Now).ConfigureAwait(false);
        await CreateRingsAsync(table, options.Replicas).ConfigureAwait(false);
        table = await CreateOtherRingsAsync(table).ConfigureAwait(false);
        await CloseAsync().ConfigureAwait(false);
        await LoadAsync(reader, options.Progress).ConfigureAwait(false);
        await RequireSameBuildsAsync(table).ConfigureAwait(false);
        string[] others = await PauseOthersAsync(table).ConfigureAwait(false);
        await calls.Tools.ForEachAsync(_targets, OpenAsync).ConfigureAwait(false);
        IEnumerable<string> paused = _targets.Where(target => target.Status.IsPaused).Select(target => target.At.Ring).Distinct();
        info = BackupNotices.OfRestore(info, manifest, table, [.. paused, .. others]);
        return info with { Notices = [.. info.Notices, .. RestoreCheck.Guesses(manifest, _builds[0]), .. warnings, .. plan.Notices] };
    }

    private async Task<RoutingTable> CheckAsync(int level)
    {
        // A node stops if a ring contradicts its declaration, so the nodes create theirs first. Their tables have version 0 until then.
        await calls.UntilAsync(() => admin.GetRoutingTableAsync(calls.Token), routes => routes.Version > 0, "the cluster to start")
            .ConfigureAwait(false);
        RoutingTable table = await calls.ReadRingsAsync().ConfigureAwait(false);
        await CheckBuildsAsync(await NodesToCheckAsync(table).ConfigureAwait(false), level).ConfigureAwait(false);
        IEnumerable<string> machines = new ContractSet(_builds[0].Contracts).Sheets.Select(sheet => sheet.Machine);
        RestoreCheck.RequireWholeRings([.. plan.Rings], [.. machines.Select(calls.Tools.Contract).OfType<MachineSchema>()]);
        Dictionary<string, RingRoute> existing = table.Rings.ToDictionary(ring => ring.Name);
        foreach (ManifestRing ring in plan.Rings.Where(ring => existing.ContainsKey(ring.Name)))
        {
            RestoreCheck.RequireLayout(ring, existing[ring.Name]);
        }

        Target[] present = [.. _targets.Where(target => existing.ContainsKey(target.At.Ring))];
        await calls.Tools.ForEachAsync(present, target => StepAsync(target, BackupAction.Inspect, _ => true)).ConfigureAwait(false);
        if (FindObstacle() is { } obstacle)
        {
            throw RestoreCheck.Refusal(obstacle);
        }

        return table;
    }

    /// <summary>The run that closed a partition has checked every node, so a run that continues it needs only those that answer.</summary>
    private async Task<string[]> NodesToCheckAsync(RoutingTable table)
    {
        NodeBuild[] running = await DescribeRunningAsync(table).ConfigureAwait(false);
        if (running.Length > 0 && running.Length < table.Nodes.Length)
        {
            RingPartition[] present = [.. RingPartition.AllOf(table.Rings).Intersect(_targets.Select(target => target.At))];
            RestoreStatus[] all = await calls.Tools.ForEachAsync(present, at => calls.StatusAsync(at, BackupAction.Inspect)).ConfigureAwait(false);
            if (all.Any(status => status.Id != 0))
            {
                return [.. running.Select(build => build.Node)];
            }
        }

        return [.. table.Nodes.Select(node => node.Name)];
    }

    private async Task CheckBuildsAsync(string[] nodes, int level)
    {
        _builds = await calls.DescribeAsync(nodes, level).ConfigureAwait(false);
        _payloadBytes = Math.Clamp(_builds.Min(build => build.MaxPayloadBytes), 1, calls.MaxPayloadBytes);
        RestoreCheck.RequireReadable(manifest, _builds);
        CallResult[] checks = await calls.Tools.ForEachAsync(nodes, CheckMethodsAsync).ConfigureAwait(false);
        NodeTerms[] terms = [.. checks.Select(check => Payloads.Decode(check.Value, NodeTerms.ReadAfterBuild))];
        _terms = new NodeTerms(
            [.. terms.Select(one => one.Unsized.AsEnumerable()).Aggregate(Enumerable.Intersect)],
            [.. terms.SelectMany(one => one.IdlePeriods).Distinct().OrderBy(period => period.Ticks)]);
        ulong[] ids = [.. _builds.DistinctBy(build => build.Contracts).Select(build => RestoreCheck.IdFor(manifest, build)).Distinct()];
        _idOfBuild = ids is [ulong id] ? id : throw new ContractMismatchException(
            "The backup must be migrated, but the nodes differ in their builds or in DropMembers. Nothing was restored. Finish the deploy first.",
            CommandId.None);
        calls = calls with { Id = source.IdFor(_idOfBuild) };
    }

    private async Task<CallResult> CheckMethodsAsync(string node)
    {
        try
        {
            return await calls.ToNodeAsync(node, BackupAction.Describe, 0, PendingMethods.EncodeAll(manifest)).ConfigureAwait(false);
        }
        catch (CommandRejectedException error)
        {
            throw new ContractMismatchException($"Node '{node}': {error.RejectionMessage} Nothing was restored.", CommandId.None);
        }
    }

    private Task ConvertAsync(BackupReader reader, Func<ReadOnlyMemory<byte>, Task>? take, IProgress<BackupProgress>? progress) =>
        new RestoreConversion(calls with { Id = calls.Tools.NewId() }, _builds[0].Node, _payloadBytes, take).RunAsync(reader, progress);

    /// <summary>After a deploy during the load, a group may have read the items with another layout than they have.</summary>
    private async Task RequireSameBuildsAsync(RoutingTable table)
    {
        // A switch takes a majority of new builds, and opening a group takes a majority too, so one of the former answers.
        NodeBuild[] now = await DescribeRunningAsync(table).ConfigureAwait(false);
        if (now.Except(_builds).FirstOrDefault(build => RestoreCheck.IdFor(manifest, build) != _idOfBuild) is { } other)
        {
            throw new ContractMismatchException(
                $"Node '{other.Node}' got another build during the restore, so the rings stay closed. Restore into a new cluster.",
                CommandId.None,
                Outcome.Unknown);
        }
    }

    private async Task<NodeBuild[]> DescribeRunningAsync(RoutingTable table) =>
        [.. (await calls.Tools.ForEachAsync(table.Nodes, node => TryDescribeAsync(node.Name)).ConfigureAwait(false)).OfType<NodeBuild>()];

    private async Task<NodeBuild?> TryDescribeAsync(string node)
    {
        try
        {
            return (await (calls with { Timeout = RecheckTimeout }).DescribeAsync([node], FeatureLevels.Initial).ConfigureAwait(false))[0];
        }
        catch (DikeException)
        {
            return null;
        }
    }

    private Task<string[]> PauseOthersAsync(RoutingTable table) => new OtherRings(admin, calls with { Timeout = RecheckTimeout }).PauseIfUnusedAsync(
        _targets.Any(target => target.Status.IsClosed) ? table.Rings.ExceptBy(manifest.Rings.Select(ring => ring.Name), ring => ring.Name) : []);

    private async Task CreateRingsAsync(RoutingTable table, int? replicas)
    {
        // In their first order, so that a repeated transaction finds its coordinator at once.
        IEnumerable<ManifestRing> missing = plan.Rings.ExceptBy(table.Rings.Select(ring => ring.Name), ring => ring.Name);
        foreach (ManifestRing ring in missing.OrderBy(ring => ring.Partitions[0].Group))
        {
            int count = ReplicasOf(ring, table, replicas);
            await admin.CreateRingAsync(ring.Machine, ring.Partitions.Length, count, ring.Name, calls.Token).ConfigureAwait(false);
        }
    }

    private int ReplicasOf(ManifestRing ring, RoutingTable table, int? chosen)
    {
        int wanted = _terms.Unsized.FirstOrDefault(declared => declared.Name == ring.Name)?.Replicas ?? ring.Replicas;
        return chosen ?? ManifestRing.LegalReplicas(Math.Min(wanted, table.Nodes.Length));
    }

    /// <summary>The nodes would create the declared rings that the backup lacks only after the restore, too late to pause their effects.</summary>
    /// <returns>The table with those rings.</returns>
    private async Task<RoutingTable> CreateOtherRingsAsync(RoutingTable table)
    {
        IEnumerable<string> known = table.Rings.Select(ring => ring.Name).Concat(manifest.Rings.Select(ring => ring.Name));
        UnsizedRing[] missing = [.. _terms.Unsized.ExceptBy(known, ring => ring.Name)];
        foreach (UnsizedRing ring in missing)
        {
            int replicas = ManifestRing.LegalReplicas(Math.Min(ring.Replicas, table.Nodes.Length));
            await admin.CreateRingAsync(ring.Name, partitions: 1, replicas, ring.Name, calls.Token).ConfigureAwait(false);
        }

        return missing.Length == 0 ? table : await calls.ReadRingsAsync().ConfigureAwait(false);
    }

    private string? FindObstacle()
    {
        if (_targets.FirstOrDefault(target => target.Status.Id != calls.Id && (target.Status.HasData || target.Status.IsClosed)) is { } used)
        {
            // The id of a restore has its edits and its build mixed in, so it does not tell which backup is being loaded.
            return used.Status.IsClosed
                ? $"A restore into {used.At} is unfinished. It may have begun with this backup and other options, or with another backup or build. "
                    + "Finish it with the same backup and build, the same erasures and the same choice of --restart-idle, or start a new cluster."
                : $"There is data in {used.At}, and a restore never overwrites data. Start a new cluster with Dike:Cluster:WaitForRestore.";
        }

        // Once open, a partition changes. Beside it, only the last step of an interrupted run may be repeated.
        bool isResumable = _targets.All(target => target.Status.Id == calls.Id) && _targets.Any(target => target.Status.IsClosed);
        return !isResumable && _targets.Any(target => target.Status.Id == calls.Id && !target.Status.IsClosed)
            ? "This backup has already been restored into this cluster. To return to it once more, start a new cluster."
            : null;
    }

    private async Task CloseAsync()
    {
        await calls.Tools.ForEachAsync(_targets, target => StepAsync(target, BackupAction.Close, IsPastClose)).ConfigureAwait(false);
        if (FindObstacle() is { } obstacle)
        {
            // A client has written since the check. The other partitions must serve it again.
            await calls.Tools.ForEachAsync(_targets, target => StepAsync(target, BackupAction.Cancel, IsPastCancel)).ConfigureAwait(false);
            throw RestoreCheck.Refusal(obstacle);
        }

        bool IsPastClose(RestoreStatus status) => status.Id == calls.Id || status.IsClosed || status.HasData;

        bool IsPastCancel(RestoreStatus status) => status.Id != calls.Id || !status.IsClosed || status.Offset > 0;
    }

    private async Task LoadAsync(BackupReader reader, IProgress<BackupProgress>? progress)
    {
        Dictionary<int, Target> byGroup = _targets.DistinctBy(target => target.Summary.Group).ToDictionary(target => target.Summary.Group);
        Dictionary<RingPartition, Target> children = _targets.ToDictionary(target => target.At);
        int buffered = 0;
        Task read = Converts ? ConvertAsync(reader, TakeAsync, progress) : reader.ReadPagesAsync(TakeAsync, BackupStage.Restoring, progress);
        await read.ConfigureAwait(false);
        await FlushAsync().ConfigureAwait(false);

        async Task TakeAsync(ReadOnlyMemory<byte> page)
        {
            foreach (BackupChunk chunk in BackupChunk.AllOf(page))
            {
                if (plan.SplitOf(chunk.Group) is { } split)
                {
                    split.Add(chunk, (child, _, item) => Add(children[child], item));
                }
                else
                {
                    Add(byGroup[chunk.Group], chunk.Bytes.Span);
                }

                if (buffered >= WindowBytes)
                {
                    await FlushAsync().ConfigureAwait(false);
                }
            }
        }

        void Add(Target target, ReadOnlySpan<byte> bytes)
        {
            (target.Unsent ??= new()).Write(bytes);
            buffered += bytes.Length;
        }

        Task FlushAsync()
        {
            buffered = 0;
            return calls.Tools.ForEachAsync(Array.FindAll(_targets, target => target.Unsent is not null), SendAsync);
        }
    }

    private async Task<long> SendAsync(Target target)
    {
        ReadOnlyMemory<byte> bytes = target.Unsent!.WrittenMemory;
        long end = target.Sent + bytes.Length;
        while (target.Status.Offset < end)
        {
            long offset = target.Status.Offset;
            ReadOnlyMemory<byte> piece = bytes.Slice((int)(offset - target.Sent), (int)Math.Min(_payloadBytes, end - offset));
            await StepAsync(target, BackupAction.Load, status => status.Id == calls.Id && status.Offset > offset, piece).ConfigureAwait(false);
        }

        target.Unsent = null;
        return target.Sent = end;
    }

    private Task<RestoreStatus> OpenAsync(Target target) =>
        StepAsync(target, BackupAction.Open, status => status.Id == calls.Id && !status.IsClosed, Payloads.Encode(target.Summary.Write));

    /// <summary>Repeats a step until the status shows its effect, because a change of leader can drop its entry.</summary>
    private async Task<RestoreStatus> StepAsync(
        Target target, BackupAction action, Predicate<RestoreStatus> isDone, ReadOnlyMemory<byte> payload = default)
    {
        int polls = 0;
        target.Status = await calls.UntilAsync(
            () => polls++ % PollsPerStep == 0
                ? calls.StatusAsync(target.At, action, target.Status.Offset, payload)
                : calls.StatusAsync(target.At, BackupAction.Inspect),
            status => isDone(status) || status.Failure.Length > 0,
            target.At.ToString()).ConfigureAwait(false);
        return target.Status.Failure.Length == 0 ? target.Status : throw new ContractMismatchException(
            $"The restore of {target.At} failed: {target.Status.Failure}. Restore into a new cluster that runs the build that was backed up.",
            CommandId.None,
            Outcome.Unknown);
    }

    private sealed class Target(RingPartition at, PartitionSummary summary)
    {
        public RingPartition At => at;

        public PartitionSummary Summary => summary;

        public RestoreStatus Status { get; set; } = new(0, IsClosed: false, HasData: false, 0, "");

        /// <summary>The offset of <see cref="Unsent"/> among the partition's items.</summary>
        public long Sent { get; set; }

        public ArrayBufferWriter<byte>? Unsent { get; set; }
    }
}
