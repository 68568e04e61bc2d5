using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Testing.Tests.Procedures;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Messages between the rings of one log, and results of effects.</summary>
public sealed class LocalMessageTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(40)]
    public Task Messages_TakeOneEntryEach_AndKeepTheirOrder(int count) => Bank.RunAsync(async bank =>
    {
        await bank.RunAsync("tell s first");
        await bank.PauseAsync(TimeSpan.FromSeconds(1));
        string[] lines = [.. Enumerable.Range(0, count).Select(line => $"{line}")];
        long before = bank.Slot;

        await bank.RunAsync([.. lines.Select(line => $"tell s {line}")]);
        await bank.PauseAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(before + 1 + count, bank.Slot);
        Assert.Equal($"first {string.Join(' ', lines)}", await bank.ReadAsync("rack s"));
        Assert.All(bank.Rings(nameof(Journal)), journal => Assert.Equal(0, journal.Outbox.Count));
    });

    [Fact]
    public Task Rollback_RunsAnEarlierMessageAgain() => Bank.RunAsync(async bank =>
    {
        await bank.Dike.Journal("k").NoteAsync("first");
        await bank.Dike.Journal("j").PassAsync("k", "second");
        await bank.PauseAsync(TimeSpan.FromSeconds(1));

        await bank.Dike.Journal("j").PassAsync("k", "throw");
        await bank.PauseAsync(TimeSpan.FromSeconds(1));

        Assert.Equal("first second", await bank.ReadAsync("journal k"));
        Assert.All(bank.Rings(nameof(Journal)), journal => Assert.Equal("k", Assert.Single(journal.Outbox.DeadLetters.All).Key));
    });

    [Fact]
    public Task ResultOfAnEffect_TakesOneEntry() => Bank.RunAsync(async bank =>
    {
        await bank.Dike.Journal("j").FetchAsync("first");
        await bank.PauseAsync(TimeSpan.FromSeconds(1));
        long before = bank.Slot;

        await bank.Dike.Journal("j").FetchAsync("second");
        await bank.PauseAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(before + 2, bank.Slot);
        Assert.Equal("FIRST SECOND", await bank.ReadAsync("journal j"));
    });

    [Theory]
    [InlineData(11, 49)]
    [InlineData(12, 50)]
    public void Delivery_DiffersFromItsCall_OnlyInItsKind(byte sent, byte logged)
    {
        var letter = new Letter(5, "from", new TransactionStep(9, "to", new byte[] { 3 }));
        var delivery = new Delivery((SystemCommandKind)sent, 1, 77, "far", [letter]);

        byte[] local = (delivery with { Kind = (SystemCommandKind)logged }).Encode().ToArray();

        Assert.Equal([logged, .. delivery.Encode().Span[1..]], local);
        Assert.Equal(delivery.Encode().ToArray(), Delivery.AsSent(local));
        Assert.False(SystemCommands.Decode(local).IsCallable);
    }
}
