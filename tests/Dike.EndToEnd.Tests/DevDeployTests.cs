using System.Text.RegularExpressions;
using Dike.Tests;
using static Dike.EndToEnd.Tests.EditedApp;

namespace Dike.EndToEnd.Tests;

/// <summary>The word <c>deploy</c> of <c>dike dev</c>. Each call adds 1 under the original build, and 2 under the edited one.</summary>
public sealed class DevDeployTests(EditedApp app) : IClassFixture<EditedApp>, IAsyncDisposable
{
    private readonly string _host = Loopback.OfItsOwn().Split(':')[0];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly TemporaryDirectory _folder = new();
    private WatchedProcess? _dev;

    private WatchedProcess Dev => _dev!;

    [Fact]
    public async Task Project_IsRebuiltAndRolled_WithItsPagesAndSettings()
    {
        Tier.FullOnly();
        Write(_folder, Original);
        Directory.CreateDirectory(Path.Combine(_folder.Path, "wwwroot"));
        _folder.Write("wwwroot/page.txt", "old page");
        _folder.Write("appsettings.json", """{ "Greeting": "hello" }""");
        await StartAsync(_folder.Path, 3);
        Assert.Equal("1", await AddAsync());
        await DeployAsync("Done: nothing has changed since build 1");

        Write(_folder, "not C#");
        await DeployAsync("Failed: The build failed");
        Assert.DoesNotMatch("exited with code", Dev.Output);
        Assert.Equal("2", await AddAsync());

        Write(_folder, Doubling);
        _folder.Write("wwwroot/page.txt", "the new page");
        await DeployAsync("code of .*Add.*=> hand over.*dike-0 on build 2.*only vote.*dike-1 on.*1 of 1 used partitions have switched.*Done: all");
        Assert.Equal(("4", "the new page"), (await AddAsync(), await GetAsync("page.txt")));

        _folder.Write("appsettings.json", "{ broken");
        await DeployAsync("No machine has changed.*earlier settings.*appsettings.json.*Failed: all nodes run build 2");
        Assert.Equal(("6", "hello", "the new page"), (await AddAsync(), await GetAsync(""), await GetAsync("page.txt")));
    }

    [Fact]
    public async Task RefusedBuilds_NameTheLineToAdd_AndAreRolledBack()
    {
        await StartOriginalAsync(3);
        await app.InstallAsync(_folder, RenamedField);
        await DeployAsync("""Rolling back.*dike-0 on build 1.*\[RenamedFrom\("_sum"\)\].*Failed: all nodes run build 1""");
        await app.InstallAsync(_folder, RenamedClass);
        await DeployAsync("""Rolling back.*\[StateMachine\("Till"\)\].*Failed: all nodes run build 1""");
        await app.InstallAsync(_folder, RenamedParameter);
        await DeployAsync("""Rolling back.*Add has no parameter n.*\[RenamedFrom\("n"\)\].*'stop all'.*Failed: all nodes run build 1""");
        Assert.DoesNotMatch("dike-[12] exited", Dev.Output);

        await TypeAsync("stop 1\nstart 1", @"pid \d+  build 1");
        Assert.Equal("2", await AddAsync());
        await Dev.Input.WriteLineAsync("stop all");
        await DeployAsync("Starting dike-0, dike-1, dike-2 on build 5.*Done: all");
        Assert.Equal("3", await AddAsync());
    }

    [Fact]
    public async Task StoppedNodes_TakePart_AndLaterStartsUseTheNewBuild()
    {
        await StartOriginalAsync(3);
        await app.InstallAsync(_folder, Doubling);
        await Dev.Input.WriteLineAsync("kill 1\nstop 2");
        await DeployAsync("dike-1 on build 1 first.*dike-2 on build 1 first.*Done: all");

        await TypeAsync("kill 0\nstart 0\nadd", @"pid \d+  build 2.*dike-3 [^\n]*build 2");
        Assert.Equal("3", await AddAsync());
    }

    [Theory]
    [InlineData(1, "throw main", "Out of tea")]
    [InlineData(1, "throw service", "Out of tea")]
    [InlineData(3, "throw dike-2", "dike-2 has exited")]
    [InlineData(3, "hang main", "Gave up on dike-0.*does not answer")]
    [InlineData(1, "hang service", "Gave up on dike-0.*HTTP port")]
    public async Task HostThatCannotStart_IsRolledBack(int nodes, string fault, string cause)
    {
        await StartOriginalAsync(nodes);
        await app.InstallAsync(_folder, Doubling, fault);

        await DeployAsync($"{cause}.*Failed: all nodes run build 1");

        Assert.Equal("2", await AddAsync());
    }

    [Theory]
    [InlineData(1, "hang service")]
    [InlineData(3, "throw dike-2")]
    public async Task FailureAfterAMigration_KeepsTheDataForTheNextDeploy(int nodes, string fault)
    {
        await StartOriginalAsync(nodes);
        await app.InstallAsync(_folder, Converting, fault);
        await DeployAsync("Safe: the machine is new.*=> migrate.*The rollback has stopped too.*The data is kept");
        if (nodes > 1)
        {
            Assert.Equal("3", await AddAsync());
        }

        await app.InstallAsync(_folder, Converting.Replace("2 * n", "n + n", StringComparison.Ordinal));
        await DeployAsync("Done: all nodes run build 3");

        Assert.Equal(nodes > 1 ? "5" : "3", await AddAsync());
    }

    [Fact]
    public async Task OneNode_KeepsItsData_ThroughARefusalAndAnExit()
    {
        await StartOriginalAsync(1);
        await app.InstallAsync(_folder, RenamedField);
        await DeployAsync("Rolling back.*RenamedFrom.*Failed: all nodes run build 1");
        await GetAsync("write");
        await GetAsync("exit");
        await Dev.PrintsAsync("All nodes have exited");

        await app.InstallAsync(_folder, Doubling);
        await DeployAsync("have switched.*Done: all");

        Assert.Equal("3", await AddAsync());
        await Dev.Input.WriteLineAsync("quit");
        Assert.Equal(0, await Dev.ExitAsync());
        Assert.True(File.Exists(Assert.Single(Regex.Matches(Dev.Output, "Kept (.*own.db)").Select(kept => kept.Groups[1].Value).Distinct())));
    }

    [Fact]
    public async Task FileBesideTheAssembly_IsThereForTheNextRun()
    {
        await StartOriginalAsync(1);
        await GetAsync("write");

        await Dev.Input.WriteLineAsync("quit");

        Assert.Equal(0, await Dev.ExitAsync());
        Assert.Equal(["rows"], File.ReadLines(Path.Combine(_folder.Path, "own.db")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task EndingMidway_StopsAllNodes_AndKeptDataOpens(bool bySignal)
    {
        Assert.SkipWhen(bySignal && OperatingSystem.IsWindows(), "Windows has no SIGTERM.");
        string[] data = ["--data", Path.Combine(_folder.Path, "data")];
        await StartOriginalAsync(3, data);
        await app.InstallAsync(_folder, Doubling);
        await TypeAsync("deploy", bySignal ? "Restarting dike-1" : "Restarting dike-2");

        await Dev.Input.WriteLineAsync(bySignal ? "" : "quit");
        Assert.Equal(0, await (bySignal ? Dev.TerminateAsync() : Dev.ExitAsync()));

        // This start is refused if a node still has its port.
        await StartAsync(Path.Combine(_folder.Path, "App.dll"), 3, data);
        Assert.Equal("3", await AddAsync());
    }

    public async ValueTask DisposeAsync()
    {
        using (_folder)
        using (_http)
        using (_dev)
        {
            // A killed tool would leave its data and copies behind.
            if (_dev is { HasExited: false })
            {
                await Dev.Input.WriteLineAsync("quit");
            }

            if (_dev is not null)
            {
                Assert.Equal(0, await Dev.ExitAsync());
            }
        }
    }

    private async Task StartOriginalAsync(int nodes, params string[] options)
    {
        Tier.FullOnly();
        await app.InstallAsync(_folder, Original);
        await StartAsync(Path.Combine(_folder.Path, "App.dll"), nodes, options);
        Assert.Equal("1", await AddAsync());
    }

    private Task StartAsync(string project, int nodes, params string[] options)
    {
        _dev?.Dispose();
        string[] place = ["--host", _host, "--port", "17700", "--http-port", "15700"];
        _dev = new WatchedProcess(["Dike.Cli.dll", "dev", "--project", project, "--nodes", $"{nodes}", .. place, .. options], minutes: 10);
        return Task.WhenAll(Enumerable.Range(0, nodes).Select(node => Dev.ServesAsync(_http, $"http://{_host}:{15700 + node}/")));
    }

    /// <returns>What the tool has printed since.</returns>
    private async Task<string> TypeAsync(string lines, string until)
    {
        int start = Dev.Output.Length;
        await Dev.Input.WriteLineAsync(lines);
        await Dev.UntilAsync(() => Task.FromResult(Regex.IsMatch(Dev.Output[start..], until, RegexOptions.Singleline)));
        return Dev.Output[start..];
    }

    private async Task DeployAsync(string expected)
    {
        string output = await TypeAsync("deploy", "deploy > (Done|Failed)");
        Assert.Matches(expected, string.Join(' ', output.Split('\n').Where(line => line.StartsWith("deploy >", StringComparison.Ordinal))));
    }

    private Task<string> GetAsync(string path) => _http.GetStringAsync($"http://{_host}:15700/{path}", TestContext.Current.CancellationToken);

    private Task<string> AddAsync() => Tool.RunAsync(0, "call", "Till", "k", "Add", "1", "--node", $"{_host}:17700", "--timeout", "60");
}
