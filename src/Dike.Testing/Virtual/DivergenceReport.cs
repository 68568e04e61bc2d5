using Dike.Divergence;
using Dike.Node.Shards;

namespace Dike.Testing.Virtual;

/// <summary>Says where the replicas of a broken cluster differ. It reads them directly, because the run must not continue.</summary>
internal static class DivergenceReport
{
    /// <summary>The text of a failure, preceded by the first difference if there is one.</summary>
    public static string AddTo(string failure, IEnumerable<VirtualNode> nodes)
    {
        IEnumerable<string> differences =
            from node in nodes
            from host in node.Shard?.Groups is { IsInTurn: false } table ? table.Rings : []
            where EvidenceAsked.CanAnswer(host)
            orderby host.IsHalted descending, host.Core.AppliedRing.Evidence.IsHeld descending
            group (node.Name, Host: host) by (host.Description.Group, host.Core.AppliedRing.Type.Build) into replicas
            let found = Search([.. replicas])
            where found is not null && (found.IsCertain || replicas.First().Host.Core.AppliedRing.Evidence.IsHeld)
            orderby found.Key is null
            select found.Description;
        return string.Join(' ', differences.Take(1).Append(failure));
    }

    private static StateDifference? Search((string Node, GroupHost Host)[] replicas)
    {
        string[] nodes = [.. replicas.Select(replica => replica.Node)];
        return DifferenceSearch.RunAsync(replicas[0].Host.Core.Machine, nodes, Ask).GetAwaiter().GetResult();

        Task<ReadOnlyMemory<byte>> Ask(string node, string key, int offset) =>
            Task.FromResult(replicas[Array.IndexOf(nodes, node)].Host.Core.AppliedRing.Evidence.Read(key, offset, int.MaxValue));
    }
}
