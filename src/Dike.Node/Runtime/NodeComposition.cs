using System.Collections.Concurrent;
using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Network;
using Dike.Node.Replicated;
using Dike.Node.Replies;
using Dike.Node.Shards;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Runtime;

/// <summary>The composition root. Real nodes, the test cluster and the fault simulator all get their wiring here, so it cannot drift.</summary>
internal static class NodeComposition
{
    /// <summary>How much state a node hands over to another build at once, unless one group has more.</summary>
    private const long SwitchBytes = 2 << 20;

    /// <summary>The entry for clients' frames. It exists before the node is a member.</summary>
    public static Router MakeRouter(DikeNodeOptions options, LocalNode local, ShardQueue queue, Func<RoutingTable> routes, LostRings? lost = null)
    {
        var rings = new RingRequests(queue, options.StateMachines, local, lost is null ? null : lost.RefuseAsync);
        return new(local.Identity.Name, queue, rings, routes, () => local.Diagnose());
    }

    /// <summary>Wires a member. Nothing runs until the host gives the shard its turns.</summary>
    public static ComposedMember MakeMember(DikeNodeOptions options, ShardTuning tuning, MemberEnvironment host)
    {
        ILogger logger = new Dike.Security.PlainTextLogger(host.Loggers.CreateLogger(NodeLog.Category));
        Func<RunningHandler> watch = WatchHandlers(options, host.Identity.Name, logger);
        RunningHandler running = watch();
        var telemetry = new NodeTelemetry(host.Identity.Name, options.Platform.Time);
        ReplyRunner replies = MakeReplies(options, host, logger, telemetry);
        EffectRunner effects = MakeEffects(options, host, logger, telemetry);
        options.StateMachines.LimitCaches(new ProcessHeap().Limit, options.Platform.Time, options.EvictsNow);
        Shard shard = MakeShard(new ShardSetup
        {
            Identity = host.Identity,
            Membership = host.Membership,
            Scaling = host.Scaling,
            Hosting = host.Hosting,
            Features = host.Features,
            RestoreGate = new(options.Cluster.WaitForRestore),
            Polls = host.Queue.Polls,
            Store = host.Store,
            Recovered = host.Recovered,
            Machines = options.StateMachines,
            GroupOptions = GroupOptionsOf(tuning.Groups, options, host, logger) with { Telemetry = telemetry, Work = effects },
            RingLimits = new(options.Limits, options.StateMachines),
            SavesAtRest = options.SavesAtRest,
            Stops = host.Stops,
            ElectionTimeout = options.ElectionTimeout,
            Grace = options.Grace,
            Breakpoints = options.Breakpoints,
            PauseThreshold = options.PauseThreshold,
            TargetFrameBytes = tuning.TargetFrameBytes,
            MaxResultFrameBytes = options.Limits.MaxFrameBytes,
            Heap = MeasureHeap(options),
            Budgets = options.Platform.Budgets,
            MaxInFlightBytes = options.Platform.Budgets.InFlight(options.Limits.MaxNodeInFlightBytes),
            MaxLogBytes = tuning.MaxLogBytes,
            RecentLogBytes = tuning.RecentLogBytes,
            RunAside = host.RunAside,
            BufferedInterval = options.BufferedInterval,
            DiskProbeInterval = options.DiskProbeInterval ?? options.ElectionTimeout / 2,
            ProbeDisk = host.ProbeDisk,
            Marks = host.Marks,
            Finished = host.Finished,
            EndNode = host.EndNode,
            Running = running,
            Shards = [.. Enumerable.Range(0, options.ShardCount).Select(index => new ApplyShard(index, watch()))],
            RunShard = host.RunShard,
            Snapshots = host.Snapshots,
            Replies = replies,
            WriteLog = replies.Lines.Add,
            Effects = effects,
            CallGroup = MakeCaller(options, host, telemetry).Call,
            AddressOf = host.AddressOf,
            OnMembersDecided = host.Roster.Decided,
            OnStalled = host.OnStalled,
            Superseded = () => host.Roster.Superseded,
            WriteLate = host.RetryMarks + host.Roster.WriteLate,
            Logger = logger,
        });
        return new ComposedMember(shard, replies, running);
    }

    public static Shard MakeShard(ShardSetup setup)
    {
        var groups = new GroupTable();
        var control = new NodeControl(setup, groups);
        GroupOptions wired = setup.GroupOptions with
        {
            Routes = () => control.Routes,
            IsDeleting = group => control.Map?.IsDeleting(group) == true,
            Hosting = new HostingMap(control, setup.Scaling?.Builds),
            SplitOf = group => control.Map?.SplitOf(group) ?? default,
        };
        return new Shard(setup with { GroupOptions = wired }, groups, control);
    }

    private static GroupCaller MakeCaller(DikeNodeOptions options, MemberEnvironment host, NodeTelemetry telemetry) =>
        new(host.BeginCall, options.Client.Timeout, host.Queue, telemetry, options.StateMachines, host.UniqueWorker);

    private static HeapMeter? MeasureHeap(DikeNodeOptions options)
    {
        HeapMeter? meter = options is { Platform.Heap: { } heap, Limits.MaxMemoryPercent: < 100 and int percent } ? new(heap, percent) : null;
        options.StateMachines.LimitIndexes(meter is null ? null : meter.Headroom);
        return meter;
    }

    private static EffectRunner MakeEffects(DikeNodeOptions options, MemberEnvironment host, ILogger logger, NodeTelemetry telemetry)
    {
        var invoker = new EffectInvoker(options, host.Loggers, logger, host.Stopping);
        return new EffectRunner(invoker, options, host.Queue, telemetry, host.Stopping);
    }

    private static ReplyRunner MakeReplies(DikeNodeOptions options, MemberEnvironment host, ILogger logger, NodeTelemetry telemetry) =>
        new(host.Identity.Name, options.Services, host.Loggers, logger, host.Queue, host.Stopping)
        {
            Platform = options.Platform,
            Telemetry = telemetry,
            Lines = new(host.Identity.Name, host.Loggers, logger, options.Platform),
        };

    /// <summary>Each shard has its own watch, but a node reports each finding once.</summary>
    private static Func<RunningHandler> WatchHandlers(DikeNodeOptions options, string name, ILogger logger)
    {
        ConcurrentDictionary<(string Machine, uint Method), bool> costly = [], different = [];
        return () => new RunningHandler(OnCostly, options.Rehearse ? OnDifference : null, hasClock: options.Platform.HasThreads);

        void OnCostly(HandlerCall call, int bytes)
        {
            if (call.Machine.Name != DirectoryMachine.WireName && costly.TryAdd((call.Machine.Name, call.Method), true))
            {
                NodeLog.CheckIsCostly(logger, name, call.Machine.Name, call.Machine.Find(call.Method)!.Name, bytes, call.Key);
            }
        }

        void OnDifference(HandlerCall call, string difference)
        {
            if (different.TryAdd((call.Machine.Name, call.Method), true))
            {
                NodeLog.RestoredCopyDiffers(logger, name, call.Machine.Name, call.Machine.Find(call.Method)!.Name, call.Key, call.Slot, difference);
            }
        }
    }

    private static GroupOptions GroupOptionsOf(GroupOptions tuned, DikeNodeOptions options, MemberEnvironment host, ILogger logger) => tuned with
    {
        ClusterLevel = () => host.Features.LoggedLevel ?? host.Features.Active,
        NextSecret = options.Platform.NextSecret,
        Switches = new(SwitchBytes),
        Barrier = new DeployBarrier { IsRescue = host.IsRescue },
        SavesBeforeAnswering = options.SavesBeforeAnswering,
        FeedOf = options.StateMachines.FeedOf,
        DurabilityOf = options.StateMachines.DurabilityOf,
        SettingsOf = MachineSettings.AllOf(host.Identity.Name, options.StateMachines, logger),
        Cluster = host.Membership.ClusterId,
    };
}

/// <summary>The parts of a member that its host drives or watches.</summary>
internal sealed record ComposedMember(Shard Shard, ReplyRunner Replies, RunningHandler Running);
