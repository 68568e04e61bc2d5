using Dike.Node.Hosting;
using Dike.Node.Tests.Running;
using Dike.Wire;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Dike.Node.Tests.Hosting;

/// <summary>A node within a host: settings from the configuration, client and health checks from its services.</summary>
public sealed class HostingTests
{
    [Fact]
    public async Task AddDike_HostStarts_NodeServesAndStopsWithIt()
    {
        using var directory = new TemporaryDirectory();
        using IHost host = Build(directory.Path);

        await host.StartAsync();
        var dike = host.Services.GetRequiredService<IDikeClient>();
        await dike.Admin.CreateRingAsync("Tally", 1, 1);
        Assert.Equal(2, await dike.Tally("k").AddAsync(2));
        HealthReport healthy = await Eventually.GetAsync(
            () => host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(), all => all.Status == HealthStatus.Healthy, "health");
        await host.StopAsync();

        Assert.Equal(HealthStatus.Healthy, healthy.Status);
        Assert.Equal(
            ["dike_backup", "dike_caught_up", "dike_live", "dike_outbox", "dike_quorum", "dike_ready", "dike_started"], healthy.Entries.Keys.Order());
        HealthReport stopped = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Unhealthy, stopped.Status);
        Assert.Throws<DikeUnavailableException>(() => dike.Tally("k"));
    }

    [SlowFact]
    public async Task AddDike_BuildLacksTheVersionOfItsLog_SaysSoOnceAndIsNotReady()
    {
        using var directory = new TemporaryDirectory();
        using (IHost first = Build<OldPurse>(directory.Path, null))
        {
            await first.StartAsync();
            var dike = first.Services.GetRequiredService<IDikeClient>();
            await dike.Admin.CreateRingAsync("Purse", 1, 1);
            await dike.OldPurse("k").AddAsync(1);
            await first.StopAsync();
        }

        using var log = new RecordingLoggers();
        using IHost host = Build<HastyPurse>(directory.Path, log);
        await host.StartAsync();
        await Eventually.TrueAsync(() => log.Count(2413) > 0, "the stall");
        HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        await host.StopAsync();

        Assert.Equal((HealthStatus.Healthy, HealthStatus.Unhealthy), (report.Entries["dike_live"].Status, report.Entries["dike_ready"].Status));
        Assert.Contains("under version 1 of Purse; this build applies versions 2 to 2", log.Single(2413).Text, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task AddDike_BuildThatDoesNotFitItsData_StartsOnlyWithTheSettingThatItsRefusalNames()
    {
        await using TestCluster old = await TestCluster.StartAsync(1, static (_, options) =>
        {
            options.LogAt(FeatureLevels.Records);
            options.StateMachines.Add<OldPurse>();
        });
        await old.Client.Admin.CreateRingAsync("Purse", 1, 1);
        await old.Client.OldPurse("k").AddAsync(7);
        await old.AbortNodeAsync(0);
        (string, string) name = ("Dike:Node:Name", TestCluster.NameOf(0));

        using var refusal = new RecordingLoggers();
        using IHost refused = Build<BrokenPurse>(old.DirectoryOf(0), refusal, name);
        string[] words = (await Assert.ThrowsAsync<DikeConfigurationException>(() => refused.StartAsync())).Message.TrimEnd('.').Split(' ');
        Assert.EndsWith("has stopped: it could not start", refusal.Single(2101).Text, StringComparison.Ordinal);

        using var log = new RecordingLoggers();
        using IHost host = Build<BrokenPurse>(old.DirectoryOf(0), log, name, (words[^3], words[^1]));
        await host.StartAsync();
        await host.StopAsync();
        Assert.Equal(1, log.Count(2117));
    }

    [SlowFact]
    public async Task AddDike_ContractThatTheOthersRefuse_IsNotReadyUntilOneOfThemHasIt()
    {
        bool isRolled = false;
        await using TestCluster cluster = await TestCluster.StartAsync(3, (node, options) =>
        {
            options.LogAt(FeatureLevels.Records);
            _ = isRolled ? options.StateMachines.Add<FloatingPurse>() : options.StateMachines.Add<OldPurse>();
        });
        await cluster.StopNodeAsync(2);
        using IHost host = Build<FloatingPurse>(
            cluster.DirectoryOf(2),
            null,
            [
                ("Dike:Node:Name", TestCluster.NameOf(2)), ("Dike:Node:Listen", cluster.Addresses[2]),
                .. cluster.Addresses.Select((seed, place) => ($"Dike:Cluster:Seeds:{place}", seed)),
            ]);
        host.Services.GetRequiredService<IOptions<DikeNodeOptions>>().Value.LogAt(FeatureLevels.Records);
        await host.StartAsync();

        // Before the refusal, the node is not ready for another reason.
        HealthReportEntry refused = await ReadinessAsync(entry => entry.Description?.Contains("_sum changes from Double to Int64") == true);
        Assert.Equal(HealthStatus.Unhealthy, refused.Status);

        await cluster.StopNodeAsync(1);
        isRolled = true;
        await cluster.StartNodeAsync(1);
        await ReadinessAsync(entry => entry.Status == HealthStatus.Healthy);
        await host.StopAsync();

        Task<HealthReportEntry> ReadinessAsync(Predicate<HealthReportEntry> isAwaited) => Eventually.GetAsync(
            async () => (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["dike_ready"],
            isAwaited,
            "the readiness");
    }

    [Fact]
    public async Task AddDike_ShutdownTimeoutHasPassed_DisposalWaitsForTheStop()
    {
        using var directory = new TemporaryDirectory();
        DikeNode node;
        using (IHost host = Build<OldPurse>(directory.Path, null))
        {
            await host.StartAsync();
            node = host.Services.GetRequiredService<HostedNode>().Node!;
            await Record.ExceptionAsync(() => host.StopAsync(new CancellationToken(canceled: true)));
        }

        Assert.True(node.Completion.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task AddDike_UnknownSetting_RefusedWithItsPath()
    {
        using var directory = new TemporaryDirectory();
        using IHost host = Build(directory.Path, ("Dike:Node:Nmae", "a"));

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => host.StartAsync());

        Assert.Contains("Dike:Node:Nmae", error.Message, StringComparison.Ordinal);
        Assert.Contains("DataDirectory", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Dike:ElectionTimeout", "soon")]
    [InlineData("Dike:Rehearse", "yes")]
    [InlineData("Dike:Client:MaxInFlight", "many")]
    [InlineData("Dike:StateMachines:Tally:Durability", "never")]
    public async Task AddDike_UnreadableSetting_RefusedWithPathAndValue(string path, string value)
    {
        using var directory = new TemporaryDirectory();
        using IHost host = Build(directory.Path, (path, value));

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => host.StartAsync());

        Assert.Contains(path, error.Message, StringComparison.Ordinal);
        Assert.Contains($"'{value}'", error.Message, StringComparison.Ordinal);
    }

    /// <summary>Settings are read before the classes are registered.</summary>
    [Fact]
    public async Task AddDike_SettingsOfAnUnknownMachine_RefusedWithThoseThereAre()
    {
        using var directory = new TemporaryDirectory();
        using IHost host = Build(directory.Path, ("Dike:StateMachines:Taly:Durability", "Memory"));

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => host.StartAsync());

        Assert.Contains("Dike:StateMachines:Taly is no state machine of this node. Registered are: Tally", error.Message, StringComparison.Ordinal);
    }

    /// <summary>What was only in memory is on disk after a planned stop.</summary>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("buffered")]
    [InlineData("Memory")]
    public async Task AddDike_WithoutSyncs_KeepsEverythingThroughAPlannedStop(string durability)
    {
        using var directory = new TemporaryDirectory();
        for (int start = 1; start <= 3; start++)
        {
            using IHost host = Build(directory.Path, ("dike:statemachines:TALLY:durability", durability));
            await host.StartAsync();
            IDikeClient dike = host.Services.GetRequiredService<IDikeClient>();
            await dike.Admin.CreateRingAsync("Tally", 1, 1);

            Assert.Equal(start, await dike.Tally("k").AddAsync(1));

            await host.StopAsync();
        }
    }

    [Theory]
    [InlineData("Production", null, false)]
    [InlineData("Staging", null, true)]
    [InlineData("Production", "true", true)]
    [InlineData("Development", "false", false)]
    public async Task AddDike_InAnEnvironment_RehearsesOutsideProductionUnlessItIsTold(string environment, string? setting, bool expected)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = environment });
        builder.Configuration.AddInMemoryCollection(setting is null ? [] : [new("Dike:Rehearse", setting)]);
        bool? rehearses = null;
        builder.AddDike(dike => dike.Configure(options => rehearses = options.Rehearse));
        using IHost host = builder.Build();

        // It has no directory, so it gets no further than its options.
        await Assert.ThrowsAsync<DikeConfigurationException>(() => host.StartAsync());

        Assert.Equal(expected, rehearses);
    }

    [Theory]
    [InlineData("Development", null, true)]
    [InlineData("Staging", null, false)]
    [InlineData("Production", "true", true)]
    [InlineData("Development", "false", false)]
    public async Task AddDike_ShowsDataOnlyInDevelopment_UnlessItIsTold(string environment, string? setting, bool expected)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = environment });
        builder.Configuration.AddInMemoryCollection(setting is null ? [] : [new("Dike:Access:ShowData", setting)]);
        bool? shows = null;
        builder.AddDike(dike => dike.Configure(options => shows = options.Access.ShowData));
        using IHost host = builder.Build();

        await Assert.ThrowsAsync<DikeConfigurationException>(() => host.StartAsync());

        Assert.Equal(expected, shows);
    }

    private static IHost Build(string directory, params (string Path, string Value)[] settings) => Build<Tally>(directory, null, settings);

    private static IHost Build<TMachine>(string directory, ILoggerFactory? loggers, params (string Path, string Value)[] settings)
        where TMachine : class, IStateMachine<TMachine>
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Dike:Node:Name"] = "hosted",
            ["Dike:Node:Listen"] = "127.0.0.1:0",
            ["Dike:Node:DataDirectory"] = directory,
            ["Dike:Client:Timeout"] = "00:00:10",
        });
        builder.Configuration.AddInMemoryCollection(settings.Select(setting => KeyValuePair.Create(setting.Path, (string?)setting.Value)));
        builder.AddDike(dike => dike.AddStateMachine<TMachine>());
        if (loggers is not null)
        {
            builder.Services.AddSingleton(loggers);
        }

        return builder.Build();
    }
}
