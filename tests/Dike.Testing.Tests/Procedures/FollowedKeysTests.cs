using Dike.Testing.Workloads;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Look-ups between a procedure's writes to large keys find what the states have, and so do those after it.</summary>
public sealed class FollowedKeysTests
{
    [SlowTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public Task AnyWrites_KeptOrUndone_LeaveEachIndexAsTheStatesAre(bool isOnDisk, bool evicts)
    {
        var evictions = new Random(1);
        return Bank.RunAsync(
            async bank =>
            {
                var random = new Random((isOnDisk ? 2 : 0) + (evicts ? 1 : 0));
                IPacker packer = bank.Dike.Packer("p");
                for (int round = 0; round < 25; round++)
                {
                    bool isUndone = random.Next(4) == 0;

                    Exception? error = await Record.ExceptionAsync(() => packer.PackAsync(Packer.Draw(random.Next, 60), isUndone));

                    Assert.True(isUndone ? error is CommandRejectedException { RejectionCode: Packer.UndoneCode } : error is null, $"{error}");
                    await packer.InspectAsync();
                }
            },
            isOnDisk,
            node =>
            {
                node.StateMachines.AddRing<Hamper>().AddRing<Packer>();
                node.EvictsNow = () => evicts && evictions.Next(20) == 0;
            });
    }
}
