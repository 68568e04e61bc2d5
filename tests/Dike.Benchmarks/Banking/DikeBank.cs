using System.Collections.Immutable;
using Dike.Benchmarks.Control;

namespace Dike.Benchmarks.Banking;

/// <summary>The bank on three node processes with default settings.</summary>
internal sealed class DikeBank(ChildProcess client, MeasuredSystem system) : IBank
{
    public const string Title = "Dike";

    public string Name => Title;

    public static async Task<DikeBank> StartAsync(ProcessSet processes, string directory, int accounts, CancellationToken token)
    {
        string[] names = ["node0", "node1", "node2"];
        ImmutableArray<ChildProcess> nodes = [.. names.Select(name => processes.Start(name, ChildVerbs.Node, name, Path.Combine(directory, name)))];
        ChildProcess client = processes.Start("client", ChildVerbs.BankClient, $"{accounts}");
        ImmutableArray<string> addresses = await SystemStarter.ListenAsync(nodes, token);
        await Task.WhenAll(nodes.Select(node => SystemStarter.JoinAsync(node, addresses, token)));
        await SystemStarter.JoinAsync(client, addresses, token);
        await Console.Error.WriteLineAsync($"Dike is ready: nodes {string.Join(", ", nodes.Select(node => node.Id))}, client {client.Id}.");
        return new DikeBank(client, new MeasuredSystem(Title, client, nodes));
    }

    public Task WarmUpAsync(Workload workload, int maxSeconds, CancellationToken token) =>
        system.SettleAsync(LoadOf(workload, 1), TimeSpan.FromSeconds(maxSeconds), token);

    public Task<OrderedDictionary<string, double>> RunAsync(Workload workload, int seconds, CancellationToken token) =>
        system.RunAsync(LoadOf(workload, seconds), token);

    public async Task<long> TotalAsync(CancellationToken token) => (await client.AskAsync(new Order { Kind = OrderKind.Audit }, token)).Total;

    public async Task<double> CpuSecondsAsync(CancellationToken token) => (await system.ReportAsync(token)).Sum(answer => answer.CpuSeconds);

    private static Load LoadOf(Workload workload, int seconds) => new(workload.Callers, seconds, IsRead: false) { Workload = workload.Name };
}
