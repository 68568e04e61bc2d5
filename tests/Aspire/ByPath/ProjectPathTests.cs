using System.Net.NetworkInformation;
using Aspire.Hosting.Testing;

namespace Dike.Aspire.ByPath.Tests;

public sealed class ProjectPathTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("dike-aspire-").FullName;
    private readonly CancellationTokenSource _deadline = new(TimeSpan.FromMinutes(10));

    private CancellationToken Token => _deadline.Token;

    [Fact]
    public async Task ThreeNodes_ServeADotnetProject()
    {
        await using IDistributedApplicationTestingBuilder builder = CreateBuilder();
        IResourceBuilder<DikeClusterResource> dike = builder.AddDikeCluster("dike", "../App/CounterApp.csproj", 3, FreePorts(), _data);
        builder.AddDotnetProject("client", "../App/CounterApp.csproj", options => options.ExcludeLaunchProfile = true)
            .WithArgs("client").WithHttpEndpoint().WithHttpHealthCheck("/ready")
            .WithEnvironment("DOTNET_ENVIRONMENT", "Production").WithReference(dike).WaitFor(dike);
        DistributedApplication app = await builder.BuildAsync(Token);
        await app.StartAsync(Token);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("client", WaitBehavior.StopOnResourceUnavailable, Token);

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = app.GetEndpoint("client", "http") };
        using HttpResponseMessage response = await http.PostAsync("/add", null, Token);

        Assert.Equal("1", await response.Content.ReadAsStringAsync(Token));
        await app.StopAsync(Token);
    }

    [Fact]
    public async Task Start_ProjectDoesNotBuild_ShowsTheError()
    {
        const string Project = """<Project><Target Name="Build"><Error Text="A typo." /></Target><Target Name="Restore" /></Project>""";
        await File.WriteAllTextAsync(Path.Combine(_data, "Broken.csproj"), Project, Token);
        await using IDistributedApplicationTestingBuilder builder = CreateBuilder();
        builder.AddDikeCluster("dike", projectPath: _data, 1, FreePorts(), _data);
        DistributedApplication app = await builder.BuildAsync(Token);

        var error = await Assert.ThrowsAsync<DistributedApplicationException>(() => app.StartAsync(Token));

        Assert.Matches("(?s)Broken.csproj does not build.*A typo", error.Message);
    }

    [Theory]
    [InlineData("../App/Missing.csproj")]
    [InlineData("../App/Program.cs")]
    [InlineData("..")]
    public void Add_PathWithoutAProject_IsRefused(string path)
    {
        using IDistributedApplicationTestingBuilder builder = CreateBuilder();

        var error = Assert.Throws<DistributedApplicationException>(() => builder.AddDikeCluster("dike", path));

        Assert.Contains("is neither a project file", error.Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _deadline.Dispose();
        Directory.Delete(_data, recursive: true);
    }

    private static IDistributedApplicationTestingBuilder CreateBuilder() =>
        DistributedApplicationTestingBuilder.Create("DcpPublisher:RandomizePorts=false", "ASPIRE_VERSION_CHECK_DISABLED=true");

    private static int FreePorts()
    {
        int[] taken = [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port)];
        return Enumerable.Range(9400, 1000).First(first => !Enumerable.Range(first, 3).Intersect(taken).Any());
    }
}
