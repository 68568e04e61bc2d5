namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>A procedure's look-up as a sequence.</summary>
public sealed class AllMatchesTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Loop_MeetsEachKeyOnce_AlthoughItMovesThem(bool isOnDisk) => Bank.RunAsync(
        async bank =>
        {
            await bank.Cluster.SnapshotAndRestoreAsync(bank.Cluster.Nodes);

            await bank.Dike.Teller("t").EnrichAsync();

            Assert.Equal("110 120", await bank.ReadAsync("cents a", "cents b"));
        },
        isOnDisk);

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Sum_HasAllKeys_OrIsRejected(bool isOnDisk) => Bank.RunAsync(
        async bank =>
        {
            await bank.Dike.Teller("t").FillAsync(0, 6_000);
            await bank.Dike.Teller("t").FillAsync(6_000, 6_000);
            await bank.Cluster.SnapshotAndRestoreAsync(bank.Cluster.Nodes);

            Assert.Equal(10 + 20 + (12_000 * 100), await bank.Dike.Teller("t").AuditAsync(rounds: 1));
            Assert.Equal(12_002, (await bank.ReadAsync("poorest 20000")).Split('<').Length);
            var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => bank.Dike.Teller("t").AuditAsync(rounds: 5));
            Assert.Equal("procedure-too-large", refusal.RejectionCode);
        },
        isOnDisk);

    /// <summary>If one of them read all 502 keys, 200 rounds would pass the limit of calls.</summary>
    [Fact]
    public Task AnyFirstAndTake_ReadOnlyTheFirstKeys() => Bank.RunAsync(async bank =>
    {
        await bank.Dike.Teller("t").FillAsync(0, 500);

        Assert.Equal(200, await bank.Dike.Teller("t").PeekAsync(rounds: 200));
    });

    [Fact]
    public Task KeysWithALimit_RunsAsBefore() => Bank.RunAsync(async bank =>
    {
        Assert.Equal("a a<b", await bank.RunAsync("limited 1", "limited 10000"));
        await Assert.ThrowsAsync<CommandFailedException>(() => bank.RunAsync("limited 10001"));
    });
}
