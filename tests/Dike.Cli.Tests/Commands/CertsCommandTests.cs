using Dike.Node;

namespace Dike.Cli.Tests.Commands;

public sealed class CertsCommandTests : IDisposable
{
    private const string Token = "0123456789abcdef";

    private readonly RecordedCommandLine _cli = new();

    public void Dispose() => _cli.Dispose();

    [Fact]
    public async Task Certs_InTwoRuns_ServeANodeAndTheVerbs()
    {
        Assert.Equal(ExitCode.Done, await _cli.RunAsync("certs", _cli.Directory, "--nodes", "a,b"));
        Assert.Equal(ExitCode.Done, await _cli.RunAsync("certs", _cli.Directory, "--admins", "ops", "--clients", "shop"));
        await File.WriteAllLinesAsync(_cli.PathOf("token"), [Token], TestContext.Current.CancellationToken);
        var options = new DikeNodeOptions
        {
            Node = { Name = "a", Listen = "127.0.0.1:0", DataDirectory = _cli.PathOf("data") },
            Tls = { TrustedCa = _cli.PathOf("ca.crt"), Certificate = { Path = _cli.PathOf("a.crt"), KeyPath = _cli.PathOf("a.key") } },
            Access = { Tokens = { ["robot"] = new() { Secret = Token, Role = DikeRole.Admin } } },
        };
        await using DikeNode node = await DikeNode.StartAsync(options, TestContext.Current.CancellationToken);
        string[] connect = ["--node", node.Address, "--tls-ca", _cli.PathOf("ca.crt")];

        await ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, ["status", .. connect, .. As("ops")]);
        await ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, ["status", .. connect, "--token-file", _cli.PathOf("token")]);
        Assert.Equal(ExitCode.Failed, await _cli.RunAsync(["skip", "0", "1", .. connect, .. As("shop")]));
        Assert.Equal(ExitCode.WrongUsage, await _cli.RunAsync(["status", "--node", node.Address, .. As("ops")]));

        Assert.Contains("needs the role Admin", _cli.Error, StringComparison.Ordinal);
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(_cli.PathOf("ca.key")) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));

        string[] As(string name) => ["--tls-cert", _cli.PathOf($"{name}.crt"), "--tls-key", _cli.PathOf($"{name}.key")];
    }

    [SlowFact]
    public async Task Certs_FromTheSecret_GiveLesserRoles_AndWriteNoCaKey()
    {
        const string Secret = "7f3a91c4e85b06d2f1a7c93e5b80d4f6";
        await File.WriteAllLinesAsync(_cli.PathOf("secret"), [Secret], TestContext.Current.CancellationToken);
        await File.WriteAllLinesAsync(_cli.PathOf("other"), [$"other{Secret}"], TestContext.Current.CancellationToken);
        await File.WriteAllLinesAsync(_cli.PathOf("token"), [Token], TestContext.Current.CancellationToken);
        string[] certs = ["certs", _cli.Directory, "--from-secret", "--secret-file"];
        var options = new DikeNodeOptions
        {
            Node = { Name = "a", Listen = "127.0.0.1:0", DataDirectory = _cli.PathOf("data") },
            Cluster = { Secret = Secret },
            Access = { Tokens = { ["robot"] = new() { Secret = Token, Role = DikeRole.Admin } } },
        };
        await using DikeNode node = await DikeNode.StartAsync(options, TestContext.Current.CancellationToken);
        string[] holding = ["--node", node.Address, "--secret-file", _cli.PathOf("secret")];
        string[] trusting = ["--node", node.Address, "--tls-ca", _cli.PathOf("ca.crt")];

        Assert.Equal(ExitCode.Done, await _cli.RunAsync([.. certs, _cli.PathOf("secret")]));
        Assert.Equal(ExitCode.Done, await _cli.RunAsync([.. certs, _cli.PathOf("secret"), "--clients", "shop"]));
        Assert.Equal(ExitCode.WrongUsage, await _cli.RunAsync([.. certs, _cli.PathOf("other"), "--clients", "guest"]));

        await ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, ["status", .. holding]);
        await ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, ["status", .. trusting, "--token-file", _cli.PathOf("token")]);
        await _cli.RunAsync(["skip", "0", "1", .. trusting, "--tls-cert", _cli.PathOf("shop.crt"), "--tls-key", _cli.PathOf("shop.key")]);
        Assert.Contains("needs the role Admin", _cli.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(_cli.PathOf("ca.key")));
    }

    [Theory]
    [InlineData("a,kept")]
    [InlineData("a,A")]
    [InlineData("ca")]
    [InlineData("x/y")]
    [InlineData("\e[2J")]
    [InlineData(",")]
    public async Task Certs_IllegalOrTakenName_WritesNothing(string names)
    {
        await File.WriteAllTextAsync(_cli.PathOf("kept.key"), "", TestContext.Current.CancellationToken);

        Assert.Equal(ExitCode.WrongUsage, await _cli.RunAsync("certs", _cli.Directory, "--nodes", names));

        Assert.Single(Directory.GetFiles(_cli.Directory));
        Assert.DoesNotContain('\e', _cli.Error);
    }
}
