using Dike.Testing.Tests.Erasure;

namespace Dike.Node.Tests.Erasure;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class LateSignalTests : ErasureCluster<Intake>
{
    [Fact]
    public async Task Signal_ToAnErasedKey_IsRejected_UntilItsWorkflowStartsAgain()
    {
        await StartAsync();
        IIntake intake = Client.Intake("ann");
        await intake.StartRunAsync();
        await intake.EraseAsync();

        Assert.Equal("erased", await RejectionAsync(intake.SignalAsync(new Consent("late"))));
        Assert.Equal(0, await Client.IntakePartitions().CountAsync());

        await Client.TransactAsync(tx =>
        {
            tx.Intake("ann").StartRun();
            tx.Intake("ann").Signal(new Consent("new"));
        });
        Assert.Equal("new", await intake.WaitForRunAsync());
    }
}
