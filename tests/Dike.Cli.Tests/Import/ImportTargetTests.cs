using Dike.Cli.Tests.Commands;
using Dike.Testing;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

public sealed class ImportTargetTests : ImportTest
{
    public override async ValueTask InitializeAsync() => Cluster = await DikeTestCluster.StartAsync<Shipment>(nodes: 1);

    [Theory]
    [InlineData("StartShip", "WorkflowStart")]
    [InlineData("startShipAsync", "WorkflowStart")]
    [InlineData("Cancel", "WorkflowCancel")]
    public async Task ClientsNameOfAWorkflowCommand_IsRefusedWithTheRightOne(string name, string command)
    {
        DikeImportOptions options = Visits with { Ring = "Shipment", Command = name };

        DikeException error = await Assert.ThrowsAsync<DikeConfigurationException>(() => ImportAsync("key\na", options));

        Assert.Contains($"give {command}. ", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("WorkflowStart")]
    [InlineData("WorkflowStartAsync")]
    public async Task Row_StartsAWorkflow(string name)
    {
        await ImportAsync("key\na", Visits with { Ring = "Shipment", Command = name });

        Assert.Equal("packed", (await Cluster.Client.Shipment("a").StatusAsync(Token)).Progress);
    }
}
