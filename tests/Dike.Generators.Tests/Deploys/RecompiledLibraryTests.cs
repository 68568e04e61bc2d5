using System.Reflection;
using System.Runtime.Loader;
using System.Text.RegularExpressions;
using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Identity;
using Dike.Node;
using Dike.Testing;
using Dike.Testing.Virtual;
using Dike.Wire;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests.Deploys;

/// <summary>A library that release 0.5 has compiled is refused. Recompiled, it has another hash, and so have the machines that call it.</summary>
public sealed partial class RecompiledLibraryTests
{
    private const string Library = """
        using Dike.Workflows;
        public static class Fees { public static int Add(int amount) => amount + 1; }
        public sealed record Approval(int Days);
        [StateMachine, Awaits<Approval>] public partial class Review
        {
            [Workflow] static async WorkflowTask Go(WorkflowContext<Review> flow)
            {
                try { await flow.Signal<Approval>(); }
                finally { await flow.Delay(TimeSpan.FromDays(1)); }
            }
        }
        """;

    private const string App = """
        using Dike.Workflows;
        [StateMachine] public partial class Order
        {
            int _paid;
            [Command] public int Pay(int amount) => _paid += Fees.Add(amount);
            [Workflow] static async WorkflowTask<int> Ship(int amount, WorkflowContext<Order> flow)
            {
                await flow.Delay(TimeSpan.FromMinutes(Fees.Add(0)));
                return Fees.Add(amount);
            }
        }

        public static class Calls
        {
            public static async Task<int> Begin(IDikeClient client)
            {
                await client.Order("key").StartShipAsync(20);
                return await Pay(client);
            }

            public static Task<int> Pay(IDikeClient client) => client.Order("key").PayAsync(10);

            public static Task<int> Finish(IDikeClient client) => client.Order("key").WaitForShipAsync();
        }
        """;

    private static readonly Lazy<Compilation> Recompiled = new(() => BuiltCode.Generate(Consumer.Compile(Library).WithAssemblyName("Library")));
    private static readonly Lazy<Assembly> OldApp = new(() => AppWith(Without(SignalCommands())));
    private static readonly Lazy<Assembly> NewApp = new(() => AppWith(Recompiled.Value));

    private Assembly _app = null!;
    private Action<DikeNodeOptions> _configure = _ => { };

    [SlowFact]
    public void Node_WorkflowWithoutTheCommandsOfItsSignals_IsRefused() => Assert.Matches(
        "Review lacks the commands of its workflow's signals.*Recompile Library with this Dike", RefusalOf(Without(SignalCommands())));

    [Fact]
    public void Node_WorkflowWithGuessedBlocks_IsRefused() => Assert.Matches(
        "Review lacks the list of its workflow's catch and finally blocks.*Recompile Library with this Dike", RefusalOf(Without(CheckedBlocks())));

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Upgrade_NamesEachSetting_ThenKeepsTheStateAndContinuesTheWorkflow(bool isKilled)
    {
        Assembly upgraded = NewApp.Value;
        _app = OldApp.Value;
        _configure = options => (options.Release, options.LoggedLevel) = (new Version(0, 5), FeatureLevels.WorkflowScopes);
        var options = new DikeTestClusterOptions { Nodes = 1, ConfigureNode = Install };
        using var cluster = new VirtualCluster(options, 1, TimeSpan.FromMilliseconds(1));
        cluster.AllowStalls((_, _) => true);
        Task? work = null;
        await cluster.Loop.RunAsync(() =>
        {
            for (work = UpgradeAsync(cluster, upgraded, isKilled); !work.IsCompleted;)
            {
                cluster.Loop.Step();
            }
        });

        await work!;
        cluster.ThrowIfBroken();
    }

    [Fact]
    public void Generator_StillNotesAMemberThatJsonIgnores_BecauseItIsInTheHashOfALibrary() => Assert.Contains(
        "ignored {Card}.Pin | true",
        Consumer.Of("""
            public sealed class Card { [System.Text.Json.Serialization.JsonIgnore] public int Pin { get; set; } }
            [StateMachine] public partial class M { [Command] public int Take(Card card) => card.Pin; }
            """).SingleFile(),
        StringComparison.Ordinal);

    private async Task UpgradeAsync(VirtualCluster cluster, Assembly upgraded, bool isKilled)
    {
        VirtualNode node = cluster.Nodes[0];
        await cluster.StartAsync(node);
        await cluster.BalanceAsync();
        Assert.Equal(11, await CallAsync(cluster, "Begin"));
        if (!isKilled)
        {
            await node.StopAsync();
        }

        (_app, _configure) = (upgraded, _ => { });
        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(node.StartAsync);
        Assert.Contains("Dike:StateMachines:Order:AcceptUpgrade", refusal.Message, StringComparison.Ordinal);

        _configure = options => options.StateMachines.OptionsOf("Order").AcceptUpgrade = $"{options.Release}";
        await node.StartAsync();
        if (isKilled)
        {
            await cluster.UntilAsync("the refusal of the replay", () => FindAcceptedReplay(node).Success);
            string revision = FindAcceptedReplay(node).Groups[1].Value;
            _configure += options => options.StateMachines.OptionsOf("Order").AcceptReplay = revision;
            await node.StartAsync();
        }

        Assert.Equal(22, await CallAsync(cluster, "Pay"));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(21, await CallAsync(cluster, "Finish"));
    }

    private void Install(VirtualNode node, DikeNodeOptions options)
    {
        MachineProbe.Of(_app, "Order").AddTo(options.StateMachines);
        _configure(options);
    }

    private Task<int> CallAsync(VirtualCluster cluster, string method)
    {
        var process = new VirtualProcess(method, cluster.Loop, cluster.Network);
        var client = new DikeClient(cluster.CreateShell(process), process.Time);
        return (Task<int>)_app.GetType("Calls")!.GetMethod(method)!.Invoke(null, [client])!;
    }

    private static Match FindAcceptedReplay(VirtualNode node) => AcceptedReplay().Match(node.ReplicaOf(1)?.Log.Deploy.Status?.Text ?? "");

    /// <summary>The library without something that only today's generator writes.</summary>
    private static Compilation Without(Regex generated)
    {
        SyntaxTree file = Assert.Single(Recompiled.Value.SyntaxTrees, tree => generated.IsMatch(tree.ToString()));
        string text = generated.Replace(file.ToString(), "");
        return Recompiled.Value.ReplaceSyntaxTree(file, CSharpSyntaxTree.ParseText(text, (CSharpParseOptions)file.Options, file.FilePath));
    }

    private static string RefusalOf(Compilation library)
    {
        using var image = new MemoryStream(BuiltCode.Emit(library));
        var options = new DikeNodeOptions();
        MachineProbe.Of(new AssemblyLoadContext("Library").LoadFromStream(image), "Review").AddTo(options.StateMachines);
        return Assert.Throws<DikeConfigurationException>(() => OptionsCheck.Validate(options)).Message;
    }

    /// <summary>The generator hashes only a library that has a file.</summary>
    private static Assembly AppWith(Compilation library)
    {
        byte[] image = BuiltCode.Emit(library);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("dike-library-");
        try
        {
            string path = Path.Combine(folder.FullName, "Library.dll");
            File.WriteAllBytes(path, image);
            CSharpCompilation app = Consumer.Compile(App).AddReferences(MetadataReference.CreateFromImage(image, filePath: path));
            var context = new AssemblyLoadContext("Upgrade");
            context.LoadFromStream(new MemoryStream(image));
            return context.LoadFromStream(new MemoryStream(BuiltCode.Emit(BuiltCode.Generate(app))));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [GeneratedRegex(@" \{ Signals = .* \} \}(?=;)")]
    private static partial Regex SignalCommands();

    [GeneratedRegex(", Checked = \"[-cf]*\"")]
    private static partial Regex CheckedBlocks();

    [GeneratedRegex("Dike:StateMachines:Order:AcceptReplay to ([0-9a-f]+)")]
    private static partial Regex AcceptedReplay();
}
