using Dike.Node;
using Dike.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Dike.TestCluster.Tests.Operations;

/// <summary>The consumer "books" of a <see cref="Till"/>, which fails on a negative amount; and clusters that run it, with their log.</summary>
internal sealed class Books : IDikeConsumer, ILoggerFactory, ILogger
{
    public List<DikeEvent> Events { get; } = [];

    public IEnumerable<int> Amounts => Events.Select(one => one.Data).OfType<Till.Sold>().Select(sold => sold.Cents);

    public List<string> Lines { get; } = [];

    public static async Task SellAsync(DikeTestCluster cluster, params int[] amounts)
    {
        foreach (int cents in amounts)
        {
            await cluster.Client.Till("a").SellAsync(cents);
        }

        await Supplier.SettleAsync(cluster);
    }

    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        Events.AddRange(events.Any(one => one.Data is Till.Sold { Cents: < 0 }) ? throw new FormatException("negative") : events);
        return Task.CompletedTask;
    }

    public Task<DikeTestCluster> StartAsync<T>(Action<DikeNodeOptions>? configure = null, int seed = 1)
        where T : class, IStateMachine<T> => DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Seed = seed, LoggerFactory = this, Services = new ServiceCollection().AddSingleton(this).BuildServiceProvider() }
            .AddStateMachine<T>(machine => machine.MaxEventBytes = 4 << 10)
            .AddConsumer<T, Books>("books")
            .Configure(node => configure?.Invoke(node)));

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Lines.Add($"{eventId.Id} {formatter(state, exception)}");

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose() => Lines.Clear();
}
