namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>An erasure finds a result that has read many keys, with an index of filters or with no room for any index.</summary>
public sealed class ManyOwnersTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Erasure_ClearsOnlyTheResultsThatHaveReadItsKey(bool hasRoom) => Bank.RunAsync(async bank =>
    {
        foreach (string key in (string[])["a", "b"])
        {
            await ReadManyAsync(bank, key);
        }

        foreach (var ring in bank.Rings(nameof(Teller)))
        {
            ring.Type.Headroom = () => hasRoom ? long.MaxValue : 0;
        }

        await bank.Dike.Pouch("a").EraseAsync();

        Assert.Equal(Outcome.Applied, (await Assert.ThrowsAnyAsync<DikeException>(() => ReadManyAsync(bank, "a"))).Outcome);
        Assert.StartsWith("20 False", await ReadManyAsync(bank, "b"), StringComparison.Ordinal);
        await bank.Dike.Pouch("b").EraseAsync();
        await Assert.ThrowsAnyAsync<DikeException>(() => ReadManyAsync(bank, "b"));
    });

    private static Task<string> ReadManyAsync(Bank bank, string key) => bank.Dike.Teller("t", new() { IdempotencyKey = key })
        .RunAsync([$"cents {key}", .. Enumerable.Range(0, 100).Select(other => $"exists x{other}")]);
}
