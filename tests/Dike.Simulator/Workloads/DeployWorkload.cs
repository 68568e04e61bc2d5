using Dike.Node;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>Commands, transactions and timers while builds are deployed and rolled back. Each entry must keep the stamp of its result.</summary>
internal sealed class DeployWorkload(int seed) : Workload(seed)
{
    private readonly Dictionary<(string Key, int Place), int> _stamps = [];
    private readonly ClearedKeys _cleared = new();
    private readonly LogbookHistory _visits = new(Shelves.Visitbooks);

    protected override bool HasDaybook => SharesLog;

    protected override TimeSpan Length => TimeSpan.FromSeconds(2);

    protected override bool UpgradesDike => false;

    protected override bool MixesStores => Deployer.IsCalm;

    private Deployer Deployer => field ??= new(isCalm: Seed % 4 == 1, () => BuildsOf(Seed))
    {
        KillsAll = Seed % 8 == 7,
        MakeVisitor = HasVisitor ? () => new MachineType<Visitbook>() : null,
        BeginsWithVisitor = Seed % 3 == 1,
    };

    private bool HasVisitor => SharesLog && Seed % 3 > 0;

    /// <summary>Then stamps may change, but entries must stay, and replicas agree.</summary>
    private bool AcceptsReplay => Seed % 8 == 2 || IsPicky(Seed);

    protected override Task OperateAsync(SimulationContext run)
    {
        if (ChangesMembership && BuildsOf(Seed)[^1].Contract.Version > 1)
        {
            AllowStallsOfMovingReplicas(run.Cluster);
        }

        return Deployer.RunAsync(run);
    }

    protected override Task CallAsync(SimulationContext run)
    {
        if (run.Random.Next(4) == 0)
        {
            return _cleared.CallAsync(run);
        }

        if (HasVisitor && run.Random.Next(5) == 0)
        {
            LogbookCall visit = _visits.Draw(run, CallKind.Transaction, CallKind.AppendLater, CallKind.Append);
            return _visits.CallAsync(run, visit with { Timeout = TimeSpan.FromSeconds(1) });
        }

        LogbookCall call = History.Draw(run, CallKind.Transaction, CallKind.AppendLater, CallKind.Append, CallKind.Append, CallKind.Count);
        return History.CallAsync(run, call with { ToPlace = NoteStamp });
    }

    protected override DikeTestClusterOptions DrawOptions(int nodes)
    {
        DikeTestClusterOptions options = base.DrawOptions(nodes);
        options.IsCalm = Deployer.IsCalm;
        options.ConfigureNode += Deployer.Install;
        return options.Configure(node => node.SavesBeforeAnswering = Seed % 16 is 6 or 15);
    }

    protected override void AddMachine(StateMachineCollection machines) => machines.AcceptsAnyReplay = AcceptsReplay;

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        await _cleared.CheckAsync(run).ConfigureAwait(true);
        await (HasVisitor ? _visits.CheckAsync(run) : Task.CompletedTask).ConfigureAwait(true);
        if (IsPicky(Seed))
        {
            await History.CheckAtomicityAsync(run).ConfigureAwait(true);
            return;
        }

        await History.CheckAsync(run).ConfigureAwait(true);
        foreach (((string key, int place), int stamp) in AcceptsReplay ? [] : _stamps)
        {
            IStamped book =
                run.Cluster.Replicas.Select(replica => replica.AppliedRing.States.Find(key)).OfType<IStamped>().MaxBy(one => one.Stamps.Count())!;
            int stored = book.Stamps.ElementAt(place - 1);
            run.Require(stored == stamp, $"Build {stamp} has answered place {place} of key {key}, and build {stored} has run it again.");
        }
    }

    /// <summary>
    /// Only the members hold a version back, so a replica that joins or leaves may meet one that its build lacks.
    /// A replica id is never used again, so a member that has had its id since before the first deploy has done neither.
    /// </summary>
    private static void AllowStallsOfMovingReplicas(VirtualCluster cluster)
    {
        HashSet<(int Group, ReplicaId Id)> before =
            [.. cluster.Replicas.SelectMany(replica => replica.Log.Members.Current.Select(member => (replica.Description.Group.Value, member.Id)))];
        cluster.AllowStalls((_, replica) =>
        {
            ReplicaId id = replica.Log.Members.Here.Id;
            return !before.Contains((replica.Description.Group.Value, id)) || !replica.Log.Members.IsMember(id);
        });
    }

    private static bool IsPicky(int seed) => seed % 16 == 7;

    private static MachineType[] BuildsOf(int seed)
    {
        var first = new MachineType<FirstLogbook>();
        if (IsPicky(seed))
        {
            return [first, new MachineType<PickyLogbook>()];
        }

        return seed % 5 == 4
            ? [first, new MachineType<RaisedLogbook>()]
            : [first, EditedBuild.Of<FirstLogbook, EditedLogbook>("Append", "Finish"), new MachineType<MigratedLogbook>()];
    }

    private int NoteStamp(string key, int result)
    {
        (int stamp, int place) = Math.DivRem(result, IStamped.Unit);
        if (stamp > 0)
        {
            _stamps[(key, place)] = stamp;
        }

        return place;
    }
}
