using Dike.Node;
using Dike.Node.Replicated;
using Dike.Testing.Virtual;
using Dike.Workflows;

namespace Dike.Testing.Workloads;

/// <summary>Workflows book trips while callers signal, cancel and retry them. Even seeds also deploy an inserted step, and roll it back.</summary>
/// <remarks>
/// Every third seed also sends updates and signals to a workflow that starts again and again.
/// Every eighth deploys a patch in place of the inserted step.
/// Every fourth books unique berths, so that groups refuse the outcomes of steps.
/// Another fourth cancels requests to rings that do not exist, or not yet.
/// </remarks>
internal sealed class WorkflowWorkload(int seed) : Workload(seed)
{
    /// <summary>Calls go to so many of the latest orders, which are likely to be running.</summary>
    private const int Recent = 8;

    private readonly Deployer? _deployer = seed % 2 == 0 ? new(isCalm: false, Patches(seed) ? Harbour.MakeBuilds : MakeBuilds) : null;
    private readonly Harbour? _harbour = Patches(seed) ? new() : null;
    private readonly List<Traveller> _travellers = [];
    private readonly Bar? _bar = seed % 3 == 0 ? new() : null;
    private readonly Steward? _steward = seed % 4 == 1 ? new() : null;
    private readonly PedlarFair? _fair = seed % 4 == 3 ? new() : null;
    private Agency _agency = null!;
    private SignalClerk _clerk = null!;

    public override int Acknowledged => _travellers.Sum(traveller => traveller.Acknowledged);

    protected override string Machine => nameof(Trip);

    protected override TimeSpan Length => TimeSpan.FromSeconds(6);

    protected override bool UpgradesDike => _deployer is null && _fair is null;

    protected override void AddMachine(StateMachineCollection machines)
    {
        machines.Add<Coach>(Declare).Add<Fare>(Declare);
        machines.Add<Haul>(Declare);
        if (_bar is not null)
        {
            machines.Add<Tab>(Declare).Add<Tap>(Declare);
        }

        if (_steward is not null)
        {
            machines.Add<Cabin>(Declare).Add<Purser>(Declare).AddUniqueValues(Declare);
        }

        if (_fair is not null)
        {
            machines.Add<Pedlar>(Declare).Add<Purser>(Declare);
        }

        if (_harbour is not null)
        {
            Declare(machines.OptionsOf(nameof(Ferry)));
        }

        if (_deployer is null || _harbour is not null)
        {
            machines.Add<Trip>();
        }

        static void Declare(StateMachineOptions ring)
        {
            ring.Partitions = 1;
            ring.Replicas = 3;
        }
    }

    protected override DikeTestClusterOptions DrawOptions(int nodes)
    {
        DikeTestClusterOptions options = base.DrawOptions(nodes);
        options.ConfigureNode += _deployer is null ? null : _deployer.Install;
        options.ConfigureNode += KeepRunsOnSecondNode;
        return Seed % 5 == 0 ? options.Configure(node => node.Limits.MaxOutboxBytes = 4 << 10) : options;
    }

    protected override Task OperateAsync(SimulationContext run)
    {
        _agency = new Agency(run);
        _clerk = new SignalClerk(run);
        run.Cluster.Services = _agency;
        return _deployer?.RunAsync(run) ?? Task.CompletedTask;
    }

    protected override async Task CallAsync(SimulationContext run)
    {
        if (_travellers.Count > 40)
        {
            // Deploys last many times as long as other seeds.
            await PauseAsync(run, 1500).ConfigureAwait(true);
        }

        if (run.Random.Next(8) == 0)
        {
            await _clerk.SweepAsync().ConfigureAwait(true);
        }

        if (_harbour is not null && run.Random.Next(3) == 0)
        {
            await _harbour.CallAsync(run).ConfigureAwait(true);
            return;
        }

        if (_bar is not null && run.Random.Next(2) == 0)
        {
            await _bar.CallAsync(run).ConfigureAwait(true);
            return;
        }

        if (_steward is { IsDone: false } && run.Random.Next(3) == 0)
        {
            await _steward.BookAsync(run).ConfigureAwait(true);
            return;
        }

        if (_fair is { IsDone: false } && run.Random.Next(3) == 0)
        {
            await _fair.SendAsync(run).ConfigureAwait(true);
            return;
        }

        await TravelAsync(run).ConfigureAwait(true);
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        await (_fair?.AuditAsync(run) ?? Task.CompletedTask).ConfigureAwait(true);
        await _clerk.SweepDuringAsync(FinishAsync()).ConfigureAwait(true);
        await _agency.Porter.AuditAsync().ConfigureAwait(true);
        (Seat[] held, Seat[] released) = await run.Client.Coach(Coach.Key).SeatsAsync().ConfigureAwait(true);
        await Task.WhenAll(_travellers.Select(traveller => traveller.AuditAsync(_agency, held, released))).ConfigureAwait(true);

        await (_bar?.AuditAsync(run, _clerk) ?? Task.CompletedTask).ConfigureAwait(true);
        await (_harbour?.AuditAsync(run) ?? Task.CompletedTask).ConfigureAwait(true);
        if (_steward is not null && isLast)
        {
            await _steward.AuditAsync(run).ConfigureAwait(true);
        }

        WorkflowStatus[] fares = await Task.WhenAll(held.Select(seat => run.Client.Fare($"{seat.Ticket}").StatusAsync())).ConfigureAwait(true);
        run.Require(fares.All(fare => fare.Phase != WorkflowPhase.Running), "A child workflow still runs after its parent has ended.");
        OutboxReport outbox = await run.Client.Admin.GetOutboxAsync(new(OutboxParts.DeadLetters) { Ring = Machine }).ConfigureAwait(true);
        run.Require(outbox.Entries.IsEmpty, $"All trips have ended, and a dead letter is left: {outbox.Entries.FirstOrDefault()}");

        async Task FinishAsync()
        {
            await Task.WhenAll(_travellers.Select(traveller => traveller.FinishAsync())).ConfigureAwait(true);
            await run.Cluster.UntilAsync("the workflows to leave no call or timer", () => run.Cluster.Replicas.All(IsIdle)).ConfigureAwait(true);
        }

        static bool IsIdle(Node.Groups.RingCore replica) =>
            replica.Log.Members.Role != Paxos.ReplicaRole.Voter || replica.AppliedRing is { Outbox.HasWork: false, Timers.Count: 0 };
    }

    /// <summary>That node continues suspended runs wherever it can. The others lose theirs at random and replay, and all must agree.</summary>
    private static void KeepRunsOnSecondNode(VirtualNode node, DikeNodeOptions options)
    {
        if (node.Name == "node-2")
        {
            options.EvictsNow = () => false;
        }
    }

    private async Task TravelAsync(SimulationContext run)
    {
        int kind = run.Random.Next(10);
        if (kind < 3 || _travellers.Count == 0)
        {
            var next = new Traveller(run, _travellers.Count);
            _travellers.Add(next);
            await (kind == 1 ? _agency.Porter.StartAsync(_travellers.Count) : Task.CompletedTask).ConfigureAwait(true);
            await (kind == 0 ? next.ConsentAsync() : Task.CompletedTask).ConfigureAwait(true);
            await next.StartAsync().ConfigureAwait(true);
            return;
        }

        Traveller traveller = _travellers[^(1 + run.Random.Next(Math.Min(Recent, _travellers.Count)))];
        try
        {
            await (kind switch
            {
                < 5 => traveller.ConsentAsync(),
                < 7 => traveller.CancelAsync(),
                _ => traveller.TendAsync(),
            }).ConfigureAwait(true);
        }
        catch (DikeException error) when (error.IsTransient)
        {
            run.Cluster.Note(error.Message);
        }
    }

    private static bool Patches(int seed) => seed % 8 == 6;

    private static MachineType[] MakeBuilds() => [new MachineType<Trip>(), new MachineType<InsuredTrip>()];
}
