using System.Reflection;
using Dike.Node;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Dike.Release;

/// <summary>Configures and runs one node, which is named after its data directory.</summary>
internal static class NodeHost
{
    public const int SnapshotEverySlots = 128;

    /// <summary>A failed effect, a dead letter, a waiting message and a paused consumer, which the shops cause on purpose.</summary>
    private static readonly int[] OutboxEvents = [2510, 2511, 2512, 2513];

    /// <summary>Also a failed timer and a failed workflow.</summary>
    private static readonly int[] ClubEvents = [.. OutboxEvents, 2501, 2504];

    /// <summary>Also an erasure that has dropped a dead letter.</summary>
    private static readonly int[] FairEvents = [.. ClubEvents, 2515];

    /// <summary>Also a ring whose machine the build lacks.</summary>
    private static readonly int[] DormantEvents = [.. FairEvents, 2401];

    /// <summary>The version of Dike in this process, and the one that compiled the machine library.</summary>
    public static string Versions =>
        $"Dike {typeof(DikeClient).Assembly.GetName().Version}, " +
        $"machines compiled by {typeof(Account).Assembly.GetReferencedAssemblies().Single(name => name.Name == "Dike").Version}";

    public static DikeNodeOptions Options(
        string directory, DikeListener listener, IEnumerable<string> seeds, ProblemLog log, NodeSetup setup = NodeSetup.None)
    {
        var options = new DikeNodeOptions
        {
            Node = { Name = Path.GetFileName(directory), DataDirectory = Path.GetFullPath(directory), Listener = listener },

            // A coordinator aborts a transaction after half of this time.
            Client = { Timeout = 2 * Expect.Timeout },
            LoggerFactory = log,
        };
        options.StateMachines.Add<Account>().Add<Wallet>();
        foreach (string seed in seeds)
        {
            options.Cluster.Seeds.Add(seed);
        }

        // The release has no public setting for this, and its default of 65,536 would make the stored directories large.
        SetInternal(options, nameof(SnapshotEverySlots), SnapshotEverySlots);
#if SHOPS
        // The call would load the shops, which the machine library of an earlier release lacks.
        if (setup != NodeSetup.None)
        {
            ShopNodes.Configure(options, setup);
        }
#endif
#if CLUBS
        if (setup.HasFlag(NodeSetup.Clubs))
        {
            ClubNodes.Configure(options, setup);
        }
#endif
#if FAIRS
        // Without the setting, an upgraded node keeps its level for a day.
        options.Cluster.MaxFeatureLevel = setup.HasFlag(NodeSetup.KeepsWayBack) ? null : Levels.Held ?? Levels.Newest;
        if (setup.HasFlag(NodeSetup.Lmdb))
        {
            options.UseLmdbStorage();
        }

        if (setup.HasFlag(NodeSetup.Fairs))
        {
            FairNodes.Configure(options, setup);
        }
#endif
#if MARKETS
        if (setup.HasFlag(NodeSetup.Markets))
        {
            MarketNodes.Configure(options, setup);
        }
#endif

        return options;
    }

    public static void SetInternal(DikeNodeOptions options, string name, object value) =>
        typeof(DikeNodeOptions).GetProperty(name, BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.Public)!.SetValue(options, value);

    public static ProblemLog LogOf(NodeSetup setup, Action<string> report) => setup switch
    {
        _ when setup.HasFlag(NodeSetup.Tallies) => new(report, DormantEvents),
        _ when setup.HasFlag(NodeSetup.Fairs) || setup.HasFlag(NodeSetup.Markets) => new(report, FairEvents),
        _ when setup.HasFlag(NodeSetup.Clubs) => new(report, ClubEvents),
        _ when setup.HasFlag(NodeSetup.Shops) => new(report, OutboxEvents),
        _ => new(report),
    };

    /// <summary>Runs until standard input closes, so that a node never outlives its parent. Problems go to standard error.</summary>
    public static async Task RunAsync(NodeSetup setup, string directory, string address, string[] seeds)
    {
#if FAIRS
        if (setup.HasFlag(NodeSetup.Fairs))
        {
            FairNodes.UseGermanCulture();
        }
#endif

        using ProblemLog log = LogOf(setup, Console.Error.WriteLine);
        await using DikeNode node = await DikeNode.StartAsync(Options(directory, DikeListener.Bind(address), seeds, log, setup));
        Console.WriteLine(Versions);
        await await Task.WhenAny(node.Completion, Task.Run(() => AnswerProbes(node)));
    }

    /// <summary>Answers each line of input with the status of <c>dike_caught_up</c>, which is public only through a host.</summary>
    private static void AnswerProbes(DikeNode node)
    {
        while (Console.ReadLine() is not null)
        {
            Type check = typeof(DikeNode).Assembly.GetType("Dike.Node.Hosting.CaughtUpHealthCheck", throwOnError: true)!;
            Console.WriteLine(((HealthCheckResult)check.GetMethod("Judge")!.Invoke(null, [node])!).Status);
        }
    }
}
