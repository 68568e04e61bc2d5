using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Microsoft.Extensions.Configuration;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>A batch has the settings of the rings that it can reach, and of no others.</summary>
public sealed class ReachedTermsTests
{
    [Fact]
    public Task PlainCommand_DescribesNoOtherRing() => ProcedureCostTests.RunAsync(
        async (bank, _) =>
        {
            await bank.Dike.Pouch("a").AddAsync(1);

            Assert.Empty(LastBatchOf(bank).Others);
        },
        configure: GiveLabel);

    [Fact]
    public Task Procedure_DescribesOnlyTheRingsThatItUses() => ProcedureCostTests.RunAsync(
        async (bank, surveyor) =>
        {
            await surveyor.LabelAsync("a");

            Assert.Equal(bank.Rings(nameof(Folio)).First().Description.Group.Value, Assert.Single(LastBatchOf(bank).Others).Group);
            Assert.Equal("blue", await bank.Dike.Folio("a").ParentAsync());
        },
        configure: GiveLabel);

    [Theory]
    [InlineData("timer")]
    [InlineData("transaction")]
    [InlineData("waiting transaction")]
    public Task CommandOfAnotherRing_HasItsSettings(string way) => ProcedureCostTests.RunAsync(
        async (bank, surveyor) =>
        {
            await bank.Dike.Folio("other").AddAsync(1);
            Func<Task>? commit = way == "waiting transaction" ? await bank.LockAsync("a", 1) : null;
            Task call = way == "timer" ? surveyor.LabelLaterAsync("a") : bank.Dike.TransactAsync(transaction =>
            {
                transaction.Pouch("a").Add(1);
                transaction.Folio("a").Label();
            });

            await bank.PauseAsync(TimeSpan.FromMilliseconds(100));
            await (commit?.Invoke() ?? Task.CompletedTask);
            await call;
            await bank.PauseAsync(TimeSpan.FromSeconds(2));

            Assert.Equal("blue", await bank.Dike.Folio("a").ParentAsync());
        },
        configure: GiveLabel);

    private static void GiveLabel(DikeNodeOptions node) => node.StateMachines.OptionsOf(nameof(Folio)).Settings =
        new ConfigurationBuilder().AddInMemoryCollection([new("Folio:Label", "blue")]).Build().GetSection("Folio");

    private static HostedBatch LastBatchOf(Bank bank)
    {
        int group = bank.Rings(nameof(Pouch)).First().Description.Group.Value;
        LogCore log = bank.Cluster.LeaderOf(group)!.ReplicaOf(group)!.Log;
        return BatchCodec.Decode(SlotView.BatchWith(log.Replica, log.Replica.Decided).Payload).Header.Hosted!;
    }
}
