using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Projects;

namespace Dike.Aspire.Hosting.Tests;

public sealed class AppHostTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("dike-aspire-").FullName;
    private readonly CancellationTokenSource _deadline = new(TimeSpan.FromMinutes(5));
    private readonly int _port = FreePorts(10);

    private CancellationToken Token => _deadline.Token;

    [Fact]
    public async Task ThreeNodes_ServeAClientWithOneStopped_AndKeepTheDataForTheNextRun()
    {
        await RunAsync(3, _port, async app =>
        {
            Assert.Equal("1", await AddAsync(app));

            await StopAsync(app, "dike-0");
            Assert.Equal("2", await AddAsync(app));

            // WaitFor holds the client back without a majority, and needs no more than that.
            await StopAsync(app, "client");
            await StopAsync(app, "dike-1");
            await app.ResourceNotifications.WaitForResourceAsync("dike", dike => dike.Snapshot.HealthStatus == HealthStatus.Unhealthy, Token);
            Task client = ExecuteAsync(app, "client", KnownResourceCommands.StartCommand);
            await app.ResourceNotifications.WaitForResourceAsync("client", KnownResourceStates.Waiting, Token);
            await ExecuteAsync(app, "dike-0", KnownResourceCommands.StartCommand);
            await client;
            Assert.Equal("3", await AddAsync(app));
        });

        await RunAsync(3, _port, async app => Assert.Equal("4", await AddAsync(app)));
    }

    [Fact]
    public async Task NextRun_WithMoreNodesOrOtherPorts_KeepsTheData_AndWithFewerIsRefused()
    {
        await RunAsync(1, _port, async app => Assert.Equal("1", await AddAsync(app)));
        await RunAsync(3, _port + 4, async app => Assert.Equal("2", await AddAsync(app)));

        Assert.Contains("Pass nodes: 3", await RefusalAsync(1), StringComparison.Ordinal);

        // Each node takes the former port of the next.
        await RunAsync(4, _port + 5, async app => Assert.Equal("3", await AddAsync(app)));
    }

    [Fact]
    public async Task Secret_ReachesTheNodesAndTheClient_AndGitIgnoresTheData()
    {
        const string Secret = "Xq7+Zk2vJ9wB4nF8/yH3cM6gR1pD5tKx0LzWj4Qb8Vm=";
        string data = Path.Combine(_data, "new");
        await using IDistributedApplicationTestingBuilder builder = CreateBuilder();
        IResourceBuilder<DikeClusterResource> dike = builder.AddDikeCluster<CounterApp>("dike", 1, _port, data)
            .WithSecret(builder.AddParameter("dike-secret", Secret, secret: true));
        AddClient(builder, dike);
        DistributedApplication app = await builder.BuildAsync(Token);
        await app.StartAsync(Token);

        Assert.Equal("1", await AddAsync(app));
        Assert.Equal($"Endpoints=127.0.0.1:{_port};Secret={Secret}", await app.GetConnectionStringAsync("dike", Token));
        Assert.Equal("*\n", await File.ReadAllTextAsync(Path.Combine(data, ".gitignore"), Token));
        await app.StopAsync(Token);
    }

    [Fact]
    public async Task Start_OnATakenPort_IsRefusedBeforeAnyNodeRuns()
    {
        using var other = new TcpListener(IPAddress.Loopback, _port + 1);
        other.Start();

        Assert.Contains($"'dike-1' cannot listen on 127.0.0.1:{_port + 1}", await RefusalAsync(3), StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(_data));
    }

    [Fact]
    public async Task Start_WithReplicasOfANode_IsRefused()
    {
        await using IDistributedApplicationTestingBuilder builder = CreateBuilder();
        builder.AddDikeCluster<CounterApp>("dike", 1, _port, _data).WithNodes((node, _) => node.WithReplicas(2));
        DistributedApplication app = await builder.BuildAsync(Token);

        var error = await Assert.ThrowsAsync<DistributedApplicationException>(() => app.StartAsync(Token));

        Assert.Contains("Remove WithReplicas", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WaitFor_WhenAllNodesFail_FailsToo()
    {
        await using IDistributedApplicationTestingBuilder builder = CreateBuilder();
        builder.AddDikeCluster<CounterApp>("dike", 1, _port, _data).WithNodes((node, _) => node.WithEnvironment("Dike__Misspelt", "1"));
        DistributedApplication app = await builder.BuildAsync(Token);
        await app.StartAsync(Token);

        await Assert.ThrowsAsync<DistributedApplicationException>(() => HealthyAsync(app, "dike"));
    }

    [Fact]
    public void Add_SecondCluster_NeedsItsOwnPorts()
    {
        using IDistributedApplicationTestingBuilder builder = CreateBuilder();
        builder.AddDikeCluster<CounterApp>("dike");

        var error = Assert.Throws<DistributedApplicationException>(() => builder.AddDikeCluster<CounterApp>("billing", port: 7402));
        DikeClusterResource billing = builder.AddDikeCluster<CounterApp>("billing", 2, 7403).Resource;

        Assert.Contains("both use port 7402", error.Message, StringComparison.Ordinal);
        Assert.Equal("127.0.0.1:7403,127.0.0.1:7404", billing.ConnectionStringExpression.ValueExpression);
    }

    [Fact]
    public void Add_WhilePublishing_IsRefused()
    {
        using IDistributedApplicationTestingBuilder builder = CreateBuilder("--operation", "publish");

        var error = Assert.Throws<DistributedApplicationException>(() => builder.AddDikeCluster<CounterApp>("dike"));

        Assert.Contains("AddConnectionString(\"dike\")", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 7400, "nodes")]
    [InlineData(33, 7400, "nodes")]
    [InlineData(3, 0, "port")]
    [InlineData(3, 65534, "port")]
    public void Add_NumberOutOfRange_NamesIt(int nodes, int port, string wrong)
    {
        using IDistributedApplicationTestingBuilder builder = CreateBuilder();

        Assert.Throws<ArgumentOutOfRangeException>(wrong, () => builder.AddDikeCluster<CounterApp>("dike", nodes, port));
    }

    public void Dispose()
    {
        _deadline.Dispose();
        Directory.Delete(_data, recursive: true);
    }

    /// <summary>Random ports, the default in tests, would hide a collision that users see.</summary>
    private static IDistributedApplicationTestingBuilder CreateBuilder(params string[] args) => DistributedApplicationTestingBuilder.Create(
        ["DcpPublisher:RandomizePorts=false", "ASPIRE_VERSION_CHECK_DISABLED=true", .. args]);

    /// <summary>Searches below the range from which the system assigns ports.</summary>
    private static int FreePorts(int count)
    {
        int[] taken = [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port)];
        return Enumerable.Range(8400, 1000).First(first => !Enumerable.Range(first, count).Intersect(taken).Any());
    }

    private static void AddClient(IDistributedApplicationTestingBuilder builder, IResourceBuilder<DikeClusterResource> dike) =>
        builder.AddProject<CounterApp>("client", launchProfileName: null).WithArgs("client").WithHttpEndpoint().WithHttpHealthCheck("/ready")
            .WithEnvironment("DOTNET_ENVIRONMENT", "Production").WithReference(dike).WaitFor(dike);

    private async Task RunAsync(int nodes, int port, Func<DistributedApplication, Task> test)
    {
        await using IDistributedApplicationTestingBuilder builder = CreateBuilder();
        IResourceBuilder<DikeClusterResource> dike = builder.AddDikeCluster<CounterApp>("dike", nodes, port, _data);
        AddClient(builder, dike);
        DistributedApplication app = await builder.BuildAsync(Token);
        await app.StartAsync(Token);
        await Task.WhenAll(dike.Resource.Nodes.Select(node => HealthyAsync(app, node.Name)));
        Assert.Distinct(dike.Resource.Nodes.Select(node => app.GetEndpoint(node.Name, "http")));
        await test(app);
        await app.StopAsync(Token);
    }

    private async Task<string> RefusalAsync(int nodes) =>
        (await Assert.ThrowsAsync<DistributedApplicationException>(() => RunAsync(nodes, _port, _ => Task.CompletedTask))).Message;

    private Task<ResourceEvent> HealthyAsync(DistributedApplication app, string resource) =>
        app.ResourceNotifications.WaitForResourceHealthyAsync(resource, WaitBehavior.StopOnResourceUnavailable, Token);

    private async Task<string> AddAsync(DistributedApplication app)
    {
        await app.ResourceNotifications.WaitForResourceHealthyAsync("client", WaitBehavior.WaitOnResourceUnavailable, Token);

        // Aspire's own HTTP client retries a slow request, which would add twice.
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = app.GetEndpoint("client", "http") };
        using HttpResponseMessage response = await http.PostAsync("/add", null, Token);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token);
    }

    private async Task StopAsync(DistributedApplication app, string resource)
    {
        await ExecuteAsync(app, resource, KnownResourceCommands.StopCommand);
        await app.ResourceNotifications.WaitForResourceAsync(resource, KnownResourceStates.TerminalStates, Token);
    }

    private async Task ExecuteAsync(DistributedApplication app, string resource, string command) =>
        Assert.True((await app.ResourceCommands.ExecuteCommandAsync(resource, command, Token)).Success);
}
