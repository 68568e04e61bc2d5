using Dike.Testing;
using Microsoft.Extensions.Logging;

namespace Dike.TestCluster.Tests;

public sealed class StrictArgumentsTests
{
    private static readonly GuestEntry Nameless = new(null!);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task ByDefault_ANullMemberIsStored()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<GuestBook>(nodes: 1);

        await cluster.Client.GuestBook("a").SignAsync(1, Nameless, Token);

        Assert.Equal(1, await cluster.Client.GuestBook("a").TimesAsync(Nameless, Token));
    }

    [Fact]
    public async Task ByDefault_ANullMemberIsLoggedOnce()
    {
        using var log = new ClientWarnings();
        using ILoggerFactory logs = LoggerFactory.Create(builder => builder.AddProvider(log));
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1, LoggerFactory = logs }.AddStateMachine<GuestBook>());

        await cluster.Client.GuestBook("a").SignAsync(1, new GuestEntry("ann"), Token);
        Assert.Empty(log.Lines);
        await cluster.Client.GuestBook("a").SignAsync(1, Nameless, Token);
        await cluster.Client.GuestBook("b").SignAsync(1, Nameless, Token);

        Assert.Contains("GuestBook.Sign were sent although entry.Name is null", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task StrictClient_RefusesANullMemberInEveryKindOfCall_AndAppliesNothing()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<GuestBook>().Configure(node => node.Client.StrictArguments = true));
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

    private sealed class ClientWarnings : ILoggerProvider, ILogger
    {
        public List<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) =>
            categoryName == typeof(DikeClient).FullName ? this : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

        public IDisposable BeginScope<TState>(TState state)
            where TState : notnull => this;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                Lines.Add(formatter(state, exception));
            }
        }

        public void Dispose()
        {
        }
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
