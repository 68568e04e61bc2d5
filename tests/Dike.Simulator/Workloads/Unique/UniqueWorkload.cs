using Dike.Client;
using Dike.Node;
using Dike.Node.Replicated;
using Dike.Uniqueness;

namespace Dike.Testing.Workloads;

/// <summary>
/// Few keys race for fewer names. No transaction may see one name twice, and a name that is free must not be refused. A third of the seeds
/// deploy a migration, and a third add and remove the rules, after which the duplicates must be listed.
/// </summary>
internal sealed class UniqueWorkload : Workload
{
    private const string Asker = "asker";

    private static readonly string[] Keys = ["a", "b", "c", "d", "e", "f"];
    private static readonly string[] Names = ["ann", "ANN", "bob", "cy", "dee", ""];

    private readonly Deployer? _deployer;
    private int _lastNumber;
    private int _acknowledged;

    public UniqueWorkload(int seed)
        : base(seed) => _deployer = seed % 3 == 1 ? null : new(isCalm: false, Builds);

    public override int Acknowledged => _acknowledged;

    protected override string Machine => nameof(Handle);

    protected override TimeSpan Length => TimeSpan.FromSeconds(5);

    protected override bool ChangesMembership => Seed % 4 == 0;

    protected override bool UpgradesDike => false;

    private bool DropsRules => Seed % 3 == 0;

    protected override void AddMachine(StateMachineCollection machines)
    {
        machines.AddUniqueValues(ring =>
        {
            ring.Partitions = 1 + (Seed % 2);
            ring.Replicas = 3;
        });
        if (_deployer is null)
        {
            machines.Add(Builds()[0]);
        }
    }

    protected override DikeTestClusterOptions DrawOptions(int nodes)
    {
        DikeTestClusterOptions options = base.DrawOptions(nodes);
        if (_deployer is not null)
        {
            options.ConfigureNode += _deployer.Install;
        }

        return options;
    }

    protected override Task OperateAsync(SimulationContext run) => _deployer?.RunAsync(run) ?? Task.CompletedTask;

    protected override async Task CallAsync(SimulationContext run)
    {
        IDikeClient dike = run.Client;
        int number = ++_lastNumber;
        string key = Draw(Keys);
        string name = Draw(Names);
        try
        {
            await (run.Random.Next(12) switch
            {
                0 => dike.Handle(key).DropAsync(),
                1 => dike.Handle(key).SetBothAsync(name, Draw(Names)),
                2 => dike.Handle(Asker).AskToRenameAsync(key, name),
                3 => dike.Handle(key).RenameLaterAsync($"later{number}"),
                4 or 5 => SwapAsync(dike, key, Draw(Keys)),
                6 or 7 => PeekAsync(run),
                8 when !DropsRules => HandOverAsync(run, number),
                8 => CrowdAsync(run, name),
                _ => dike.Handle(key, new() { IdempotencyKey = number % 2 == 0 ? $"{number}" : null }).RenameAsync(name),
            }).ConfigureAwait(true);
            _acknowledged++;
        }
        catch (DikeException error) when (error is not (CommandFailedException or ContractMismatchException))
        {
            run.Require(!error.Message.Contains(ClaimInvariant.Broken, StringComparison.Ordinal), error.Message);
            run.Cluster.Note($"Call {number}: {error.Message}");
        }

        string Draw(string[] all) => all[run.Random.Next(all.Length)];
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        IDikeClient dike = run.Client;
        for (int look = 0; await HasOpenWorkAsync(run).ConfigureAwait(true); look++)
        {
            run.Require(look < 600, "A request or a timer has not ended.");
            await PauseAsync(run, 200).ConfigureAwait(true);
        }

        if (!run.Cluster.Replicas.First(replica => replica.Machine == Machine).AppliedRing.Type.HasUniqueRules)
        {
            return;
        }

        var states = await RetryAsync(run, _ => dike.HandlePartitions().ReadAsync().ToListAsync().AsTask()).ConfigureAwait(true);
        ILookup<string, string> holders = states.Where(one => one.Result.Name.Length > 0)
            .OrderBy(one => one.Key, StringComparer.Ordinal).ToLookup(one => one.Result.Name, one => one.Key, StringComparer.OrdinalIgnoreCase);
        string[] shared = [.. holders.Where(keys => keys.Count() > 1).Select(keys => string.Join('+', keys)).Order(StringComparer.Ordinal)];
        var listed = await RetryAsync(run, _ => dike.HandlePartitions().DuplicatesOfNameAsync().ToListAsync().AsTask()).ConfigureAwait(true);
        run.Require(
            (DropsRules || shared.Length == 0) && listed.Select(keys => string.Join('+', keys)).Order(StringComparer.Ordinal).SequenceEqual(shared),
            $"The keys {string.Join(' ', shared)} share names, and {listed.Count} duplicates are listed.");
        foreach (string name in Names.Where(name => name.Length > 0 && holders[name].Count() < 2))
        {
            string? owner = await RetryAsync(run, _ => dike.HandlePartitions().OwnerOfNameAsync(name)).ConfigureAwait(true);
            run.Require(owner == holders[name].FirstOrDefault(), $"The look-up of {name} gives '{owner}'.");
            bool isTaken = await RetryAsync(run, _ => IsRefusedAsync(dike.Handle("probe").RenameAsync(name))).ConfigureAwait(true);
            run.Require(isTaken == owner is not null, $"The name {name} has the owner '{owner}', and is {(isTaken ? "refused" : "given away")}.");
            await RetryAsync(run, _ => IsRefusedAsync(dike.Handle("probe").DropAsync())).ConfigureAwait(true);
        }
    }

    private static async Task<bool> HasOpenWorkAsync(SimulationContext run) =>
        (await RetryAsync(run, _ => run.Client.Handle(Asker).ReadAsync()).ConfigureAwait(true)).Open != 0
        || run.Cluster.Replicas.Any(replica => replica.IsLeader && (replica.AppliedRing.Timers.Count > 0 || replica.HasOpenTransactions));

    private static async Task<bool> IsRefusedAsync(Task call)
    {
        try
        {
            await call.ConfigureAwait(true);
            return false;
        }
        catch (CommandRejectedException error) when (error.RejectionCode == DikeUniqueValue.TakenCode)
        {
            return true;
        }
    }

    private static async Task SwapAsync(IDikeClient dike, string one, string other)
    {
        string first = (await dike.Handle(one).ReadAsync().ConfigureAwait(true)).Name;
        string second = (await dike.Handle(other).ReadAsync().ConfigureAwait(true)).Name;
        await dike.TransactAsync(both =>
        {
            both.Handle(one).Rename(second);
            both.Handle(other).Rename(first);
        }).ConfigureAwait(true);
    }

    /// <summary>Gives a name to more keys than a claim lists, which only a build without the rules allows. The empty name thins them out.</summary>
    private static Task CrowdAsync(SimulationContext run, string name)
    {
        const int Crowd = ValueClaim.MostKeys + 2;
        int spared = name.Length == 0 ? run.Random.Next(3) : 0;
        return run.Client.TransactAsync(all =>
        {
            for (int member = spared; member < Crowd; member++)
            {
                all.Handle($"crowd{member}").Rename(name);
            }
        });
    }

    /// <summary>Moves a name that no other caller knows, so each step must succeed and be seen at once.</summary>
    private static async Task HandOverAsync(SimulationContext run, int number)
    {
        IDikeClient dike = run.Client;
        string name = $"own{number}";
        Func<Task>[] steps =
        [
            () => dike.Handle($"x{number}").RenameAsync(name),
            () => dike.TransactAsync(move =>
            {
                move.Handle($"y{number}").Rename(name);
                move.Handle($"x{number}").Drop();
            }),
            () => dike.TransactAsync(drop =>
            {
                drop.Handle($"x{number}").Drop();
                drop.Handle($"y{number}").Drop();
            }),
            () => dike.Handle($"z{number}").RenameAsync(name),
        ];
        string?[] owners = [$"x{number}", $"y{number}", null, $"z{number}"];
        foreach ((Func<Task> step, string? expected) in steps.Zip(owners))
        {
            run.Require(!await IsRefusedAsync(step()).ConfigureAwait(true), $"The free name {name} is refused on its way to '{expected}'.");
            if (run.Random.Next(2) == 0)
            {
                string? owner = await dike.HandlePartitions().OwnerOfNameAsync(name).ConfigureAwait(true);
                run.Require(owner == expected, $"The look-up of {name} gives '{owner}' instead of '{expected}'.");
                var read = await dike.HandlePartitions().OwnerOfName(name).ReadAsync().ConfigureAwait(true);
                run.Require(read?.Key == expected && (read?.Result.Name ?? name) == name, $"The owner of {name} reads {read}, and is '{expected}'.");
            }
        }
    }

    private MachineType[] Builds() => DropsRules
        ? [new MachineType<BareHandle>(), new MachineType<Handle>()]
        : [new MachineType<Handle>(), new MachineType<WideHandle>()];

    private async Task PeekAsync(SimulationContext run)
    {
        var seen = await run.Client.TransactAsync(all => Keys.Select(key => all.Handle(key).Peek()).ToList()).ConfigureAwait(true);
        string[] names = [.. seen.Select(one => one.Value.Name.ToUpperInvariant()).Where(name => name.Length > 0)];
        string[] aliases = [.. seen.Select(one => one.Value.Alias ?? "").Where(alias => alias.Length > 0)];
        run.Require(
            DropsRules || (names.Distinct().Count() == names.Length && aliases.Distinct().Count() == aliases.Length),
            $"A transaction has seen the names {string.Join(' ', names)} and the aliases {string.Join(' ', aliases)}.");
    }
}
