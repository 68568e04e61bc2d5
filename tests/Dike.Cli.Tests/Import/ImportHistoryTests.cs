using Dike.Node;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

public sealed class ImportHistoryTests : ImportTest
{
    private const string Rows = "key,step\nann,1\nbob,2\nann,3\n";

    [Theory]
    [InlineData(Durability.Memory, 3)]
    [InlineData(Durability.Synced, 0)]
    public async Task CrashOfAllNodes_IsReportedByEveryLaterRun_OnlyIfRowsCanBeLost(Durability durability, int lost)
    {
        await ReplaceClusterAsync(node => node.StateMachines.OptionsOf(nameof(Patron)).Durability = durability);
        List<string> warnings = [];
        DikeImportOptions options = Visits with { OnWarning = warnings.Add };
        Assert.Equal(0, (await ImportAsync(Rows, options)).MayBeLost);

        await Task.WhenAll(Cluster.Nodes.Select(node => node.KillAsync()));
        await Task.WhenAll(Cluster.Nodes.Select(node => node.RestartAsync()));
        Assert.Equal(lost > 0, (await TrailAsync("ann")).Length == 0);

        // The new log gets longer than the lost one, so that a slot alone proves nothing.
        await ImportAsync("key,step\n" + string.Concat(Enumerable.Repeat("ann,7\nbob,7\n", 20)), Visits with { Id = "other" });
        Assert.Equal((lost, lost), ((await ImportAsync(Rows, options)).MayBeLost, (await ImportAsync(Rows, options)).MayBeLost));
        Assert.Equal(lost > 0 ? 2 : 0, warnings.Count);
        Assert.All(warnings, warning => Assert.Matches("Up to 3 applied rows may be missing.*'Patron'.*dike export", warning));
    }
}
