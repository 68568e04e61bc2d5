using Dike.Client;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>Creates one backup: fences all groups, captures them, lifts the fences, and copies what the nodes have captured.</summary>
/// <remarks>
/// A coordinator keeps a transaction until all participants have committed. So what it coordinated before the slot that answers its fence is in
/// every capture, and what it coordinates after the fence is lifted is in none. Lifting checks in the log that it coordinated nothing in between.
/// The fence only makes that check likely to pass: atomicity depends on no clock and no leader.
/// </remarks>
internal sealed class BackupRun(IDikeAdmin admin, Stream destination, BackupOptions options, CancellationToken cancellationToken)
{
    private static readonly int[] FenceMsByAttempt = [750, 750, 1_500, 1_500, 3_000, 3_000];
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(1);

    private readonly ToolChannel _tools = ToolChannel.Of(admin);

    public async Task<BackupInfo> RunAsync()
    {
        long start = destination.CanSeek ? destination.Position : 0;
        for (int attempt = 0; ; attempt++)
        {
            var calls = new BackupCalls(_tools, "The backup", _tools.NewId(), cancellationToken);
            var blocks = new BackupBlocks(destination, cancellationToken);
            var cut = new BackupCut(calls, [.. options.Rings], new UnusedRings((AdminClient)admin, cancellationToken));
            RoutingTable table = await cut.SurveyAsync().ConfigureAwait(false);
            try
            {
                return await AttemptAsync(calls, cut, table, blocks, FenceMsByAttempt[attempt]).ConfigureAwait(false);
            }
            catch (DikeException error) when (error is { IsTransient: true } or DikeNotFoundException
                or CommandRejectedException { RejectionCode: BackupCall.InterruptedCode })
            {
                if (attempt + 1 == FenceMsByAttempt.Length || (blocks.Position > 0 && !destination.CanSeek))
                {
                    throw new DikeUnavailableException($"Attempt {attempt + 1} failed. {error.Message}", CommandId.None, inner: error);
                }
            }

            if (blocks.Position > 0)
            {
                destination.SetLength(start);
                destination.Position = start;
            }

            await Task.Delay(RetryPause, _tools.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private static DikeUnavailableException Interrupted(string reason) => new($"The backup was interrupted: {reason}. Run it again.", CommandId.None);

    private async Task<BackupInfo> AttemptAsync(BackupCalls calls, BackupCut cut, RoutingTable table, BackupBlocks blocks, int fenceMs)
    {
        try
        {
            BackupManifest manifest = await CaptureAsync(calls, cut, table, fenceMs).ConfigureAwait(false);
            RequireConsent(manifest);
            blocks.Format = manifest.Partitions.Any(one => one.NeedsFormat6) ? BackupBlocks.FormatWithDeletions
                : manifest.Partitions.Any(one => one.NeedsFormat5) || !manifest.Omitted.IsEmpty ? BackupBlocks.FormatWithOrigins
                : manifest.Partitions.Any(one => one.NeedsFormat4) ? BackupBlocks.FormatWithSchedules
                : manifest.Partitions.Any(one => one.NeedsFormat3) ? BackupBlocks.FormatWithLayouts
                : manifest.HasIdempotencyKeys ? BackupBlocks.FormatWithKeys
                : blocks.Format;
            await CopyAsync(calls, manifest, blocks).ConfigureAwait(false);
            return BackupNotices.OfBackup(manifest.ToInfo(blocks.Position), manifest, cut.LeftOut);
        }
        catch (InvalidFrameException error)
        {
            throw Interrupted(error.Message);
        }
        finally
        {
            // A node that misses this forgets the backup by itself.
            BackupCalls last = calls with { Token = CancellationToken.None, Timeout = ReleaseTimeout };
            Task released = _tools.ForEachAsync(table.Nodes, node => last.ToNodeAsync(node.Name, BackupAction.Release));
            await released.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<BackupManifest> CaptureAsync(BackupCalls calls, BackupCut cut, RoutingTable table, int fenceMs)
    {
        RingPartition[] partitions = RingPartition.AllOf(table.Rings);
        var capture = new CaptureRequest(calls.MaxPayloadBytes, [.. options.Parts.Select(ring => (ring.Key, ring.Value))]);
        (long createdAt, long start) = (_tools.Time.GetUtcNow().UtcTicks, _tools.Time.GetTimestamp());
        await cut.FenceAsync(fenceMs).ConfigureAwait(false);
        CallResult[] captured = await _tools
            .ForEachAsync(partitions, at => calls.CaptureAsync(at, options.MaxNodeMemoryBytes, capture))
            .ConfigureAwait(false);
        await cut.UnfenceAsync().ConfigureAwait(false);
        TimeSpan pause = _tools.Time.GetElapsedTime(start);

        // A new ring had no fence, and may have coordinated a transaction between the others.
        RoutingTable after = cut.Narrow(await calls.ReadRingsAsync().ConfigureAwait(false));
        PartitionSummary[] summaries = [.. captured.Select(answer => Payloads.Decode(answer.Value, PartitionSummary.ReadCaptured))];
        if (!GroupsOf(table).SequenceEqual(GroupsOf(after)) || !GroupsOf(table).SequenceEqual(summaries.Select(one => one.Group)))
        {
            throw Interrupted("a ring was created, split or deleted");
        }

        if (await cut.MayMissARingAsync().ConfigureAwait(false))
        {
            throw Interrupted("a ring without a machine is no longer known to be empty");
        }

        NodeBuild[] builds = await calls.DescribeAsync(summaries.Select(one => one.Node).Distinct(), FeatureLevels.Initial).ConfigureAwait(false);
        Dictionary<int, PartitionSummary> byGroup = summaries.ToDictionary(one => one.Group);
        IEnumerable<ManifestRing> rings = table.Rings.Select(ring => new ManifestRing(
            ring.Name,
            ring.Machine,
            ManifestRing.LegalReplicas(ring.Partitions.Max(one => one.Members.Length)),
            [.. ring.Partitions.Select(one => byGroup[one.Group])]));
        return new BackupManifest(calls.Id, createdAt, pause, [.. builds], [.. rings]) { Omitted = [.. cut.Omitted] };

        static IEnumerable<int> GroupsOf(RoutingTable routes) => routes.Rings.SelectMany(ring => ring.Partitions).Select(one => one.Group);
    }

    /// <summary>Clients compose transactions, so no node knows which rings are linked. Any ring that is left out may be.</summary>
    private void RequireConsent(BackupManifest manifest)
    {
        if (!manifest.Omitted.IsEmpty && !options.AcceptWarnings)
        {
            throw new DikeConfigurationException(
                $"No backup was written. {BackupNotices.OfOmitted(manifest.Omitted)} "
                + "To back up the chosen rings regardless, add --yes (in code: BackupOptions.AcceptWarnings).",
                CommandId.None);
        }
    }

    /// <summary>Reads from all nodes in step, because each sets aside what changes until it is read.</summary>
    private async Task CopyAsync(BackupCalls calls, BackupManifest manifest, BackupBlocks blocks)
    {
        var tally = new ItemTally(manifest);
        await blocks.WriteAsync(Payloads.Encode(manifest.Write)).ConfigureAwait(false);
        string[] nodes = [.. manifest.Builds.Select(build => build.Node)];
        for (long number = 0; nodes.Length > 0; number++)
        {
            CallResult[] answers = await _tools.ForEachAsync(nodes, node => calls.ToNodeAsync(node, BackupAction.Read, number)).ConfigureAwait(false);
            (string Node, CallResult Answer)[] pages = [.. nodes.Zip(answers).Where(pair => !pair.Second.Value.IsEmpty)];
            foreach ((string node, CallResult answer) in pages)
            {
                tally.Add(answer.Value, node);
                await blocks.WriteAsync(answer.Value).ConfigureAwait(false);
                options.Progress?.Report(tally.Progress(BackupStage.Writing, blocks.Position));
            }

            nodes = [.. pages.Select(page => page.Node)];
        }

        tally.End();
        await blocks.WriteAsync(default).ConfigureAwait(false);
        await destination.FlushAsync(cancellationToken).ConfigureAwait(false);
    }
}
