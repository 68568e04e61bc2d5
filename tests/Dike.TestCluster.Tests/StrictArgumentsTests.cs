using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class StrictArgumentsTests
{
    private static readonly GuestEntry Nameless = new(null!);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Client_RefusesANullMemberInEveryKindOfCall_AndAppliesNothing()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<GuestBook>(nodes: 1);
        IDikeClient dike = cluster.Client;

        var error = await Assert.ThrowsAsync<ArgumentException>(() => dike.GuestBook("a").SignAsync(1, Nameless, Token));
        await Assert.ThrowsAsync<ArgumentException>(() => dike.GuestBook("a").TimesAsync(Nameless, Token));
        Assert.Throws<ArgumentException>(() => dike.GuestBookOneWay("a").Sign(1, Nameless));
        await Assert.ThrowsAsync<ArgumentException>(() => dike.TransactAsync(all => all.GuestBook("a").Sign(1, Nameless), cancellationToken: Token));

        Assert.Equal(
            "The arguments of Sign cannot be sent: entry.Name is null, but its type is not nullable. Give it a value, or declare it nullable. "
            + "Nothing was sent.",
            error.Message);
        Assert.Equal(1, await dike.GuestBook("a").SignAsync(1, new GuestEntry("ann"), Token));
    }
}

internal sealed record GuestEntry(string Name);

[StateMachine]
internal sealed partial class GuestBook
{
    private readonly List<GuestEntry> _entries = [];

    [Command]
    public int Sign(int times, GuestEntry entry)
    {
        _entries.AddRange(Enumerable.Repeat(entry, times));
        return _entries.Count;
    }

    [Query]
    public int Times(GuestEntry entry) => _entries.Count(other => other == entry);
}
