using System.Text.RegularExpressions;
using Dike.Node;
using Dike.Tests;

namespace Dike.EndToEnd.Tests;

public sealed class DevCommandTests : IDisposable
{
    private static readonly string Assembly = WatchedProcess.Sample("WebCounter", Path.Combine("tests", "Apps"));

    private readonly string _host = Loopback.OfItsOwn().Split(':')[0];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private string[] Ports => ["--host", _host, "--port", "17400", "--http-port", "15100"];

    private string[] Nodes => ["--node", $"{_host}:17400,{_host}:17401", "--timeout", "60"];

    [SlowFact]
    public async Task Dev_OneNode_AnswersACall()
    {
        using WatchedProcess dev = Start("--project", Assembly, "--nodes", "1");
        await dev.PrintsAsync("dike-0 | info: ");

        Assert.Equal("15", await AddAsync());
        await dev.Input.WriteLineAsync("deploy");
        await dev.PrintsAsync("deploy > Done: nothing has changed");
        await dev.Input.WriteLineAsync("kill 0\nquit");
        Assert.Equal(0, await dev.ExitAsync());
    }

    [Fact]
    public async Task Dev_NodesAreKilledAndAdded_CallsContinue_AndQuitLeavesNothing()
    {
        Tier.FullOnly();
        using WatchedProcess dev = Start("--project", Assembly);
        await ReadyAsync(dev, 0, 1, 2);
        Assert.Equal("15", await AddAsync());

        await dev.Input.WriteLineAsync("kill 9\nkill 0\nadd");
        await dev.PrintsAsync("dike-0 exited");
        Assert.Equal("30", await AddAsync());
        await dev.Input.WriteLineAsync("start dike-0");
        await ReadyAsync(dev, 0, 3);
        Assert.Matches("dike-3", await Tool.RunAsync(0, ["nodes", "list", .. Nodes]));
        await dev.Input.WriteLineAsync("quit");

        Assert.Equal(0, await dev.ExitAsync());
        Assert.Matches(@"(?s)N is 0 to 2.*\ndike-3 \| info: ", dev.Output);
        Assert.Equal(5, Regex.Count(dev.Output, "exited with code"));
        Assert.False(Directory.Exists(Assert.Single(Regex.Matches(dev.Output, "The data is in (.+) until")).Groups[1].Value));
    }

    [Fact]
    public async Task Dev_KeptData_StartsAddedNodesAgain()
    {
        Tier.FullOnly();
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGTERM.");
        using var data = new TemporaryDirectory();
        foreach ((string typed, string sum) in new[] { ("add", "15"), ("list", "30") })
        {
            using WatchedProcess dev = Start("--project", Assembly, "--nodes", "1", "--data", data.Path);
            await dev.Input.WriteLineAsync(typed);
            dev.Input.Close();
            await ReadyAsync(dev, 0, 1);

            Assert.Equal(sum, await AddAsync());
            Assert.Equal(0, await dev.TerminateAsync());
            Assert.Equal(2, Regex.Count(dev.Output, "exited with code 0"));
        }
    }

    [Theory]
    [InlineData("System.Console.WriteLine(args[0]);", @"dike-0 \| --Dike:StateMachines", "All nodes have exited")]
    [InlineData("not C#", "error CS", "The build failed")]
    public async Task Dev_Project_IsBuiltFirst(string source, string log, string message)
    {
        Tier.FullOnly();
        using var project = new TemporaryDirectory();
        project.Write("Program.cs", source);
        project.Write("My Host.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net10.0</TargetFramework></PropertyGroup>
            </Project>
            """);
        using WatchedProcess dev = Start("--project", project.Path, "--nodes", "1");

        Assert.Equal(1, await dev.ExitAsync());
        Assert.Matches(log, dev.Output);
        Assert.Matches(message, dev.Output);
    }

    [Fact]
    public async Task Dev_CannotStart_SaysWhy()
    {
        using var empty = new TemporaryDirectory();
        using var taken = DikeListener.Bind($"{_host}:17402");

        Assert.Matches("another --port", await Tool.RunAsync(1, ["dev", "--project", Assembly, .. Ports]));
        Assert.Matches("exactly one", await Tool.RunAsync(2, "dev", "--project", empty.Path));
        Assert.Matches("is a library", await Tool.RunAsync(2, "dev", "--project", typeof(DikeNode).Assembly.Location));
        Assert.Matches("loopback", await Tool.RunAsync(2, "dev", "--project", empty.Path, "--host", "0.0.0.0"));
        Assert.Matches("no option '--node'", await Tool.RunAsync(2, "dev", "--node", "3"));
        Assert.Matches("from 1 to 32", await Tool.RunAsync(2, "dev", "--nodes", "33"));
    }

    public void Dispose() => _http.Dispose();

    private WatchedProcess Start(params string[] options) =>
        new(["Dike.Cli.dll", "dev", .. Ports, .. options, "--", "--Dike:StateMachines:Counter:Partitions=4"]);

    private Task ReadyAsync(WatchedProcess dev, params int[] nodes) =>
        Task.WhenAll(nodes.Select(node => dev.ServesAsync(_http, $"http://{_host}:{15100 + node}/ready")));

    private Task<string> AddAsync() => Tool.RunAsync(0, ["call", "Counter", "somekey", "Add", "15", .. Nodes]);
}
