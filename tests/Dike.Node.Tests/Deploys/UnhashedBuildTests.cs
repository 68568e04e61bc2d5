using Dike.Compatibility;
using Dike.Node.Replicated;
using Dike.Testing.Tests.Deploys;
using Dike.Wire;

namespace Dike.Node.Tests.Deploys;

/// <summary>Release 0.5 ran a machine whose generator had failed, under the id of its assembly. Its upgrade always changes the revision.</summary>
public sealed class UnhashedBuildTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(3)]
    public Task Upgrade_NodeByNode_HandsTheStateOver(int nodes) => DeployScript.RunAsync(
        nodes,
        async run =>
        {
            await run.RollAsync(AddUnhashed, run.Nodes);
            Assert.Equal(1012, await run.PayAsync(10));
            int switches = run.Switches;

            run.Configure = null;
            await run.RollAsync<Wallet>(run.Nodes);

            Assert.Equal(1023, await run.PayAsync(10));
            Assert.True(run.Switches > switches);
            Assert.DoesNotContain(run.Log, line => line.Contains("also changes", StringComparison.Ordinal));
        },
        configure: (_, options) => (options.Release, options.LoggedLevel) = (new Version(0, 5), FeatureLevels.Splits));

    private static void AddUnhashed(StateMachineCollection machines)
    {
        CodePart whole = new(CodePart.Machine, "", [(typeof(Wallet).Assembly.GetName().Name!, Guid.Empty)]);
        machines.Add(new MachineType<Wallet> { CodeHashes = CodePart.Format(nameof(Wallet), [whole]) });
    }
}
