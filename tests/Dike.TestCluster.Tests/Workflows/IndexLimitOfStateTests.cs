using System.Collections.Immutable;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class IndexLimitOfStateTests : Background.BackgroundCluster<Tagging>
{
    [Fact]
    public async Task StateBeyondTheLimit_FailsTheNextStep_AndGoesBack()
    {
        await StartAsync();
        ITagging tagging = Cluster.Client.Tagging("key");

        await tagging.StartRunAsync(100_001);
        await WaitAsync(5);

        Assert.Equal("index-too-large, with 2 tags", (await tagging.ResultAsync()).Value);
        Assert.Empty(await EntriesAsync());
    }
}

[StateMachine, StateIndex("ByTag", nameof(_tags))]
public sealed partial class Tagging
{
    [DikeWorkflowState]
    private ImmutableArray<int> _tags = [];

    [Workflow]
    private static async WorkflowTask<string> Run(int count, WorkflowContext<Tagging> flow)
    {
        flow.State = [0];
        await flow.Delay(TimeSpan.FromSeconds(1));
        try
        {
            flow.State = [.. Enumerable.Range(0, count)];
            await flow.Delay(TimeSpan.FromSeconds(1));
            return "stored";
        }
        catch (DikeWorkflowRefusedException refusal)
        {
            flow.State = [.. flow.State, 1];
            return $"{refusal.Code}, with {flow.State.Length} tags";
        }
    }
}
