using System.CommandLine;
using Dike.Cli.Commands;

namespace Dike.Cli.Tests.Commands;

public sealed class ConnectionOptionsTests
{
    [Theory]
    [InlineData("", 30_000)]
    [InlineData("--timeout 5", 5000)]
    [InlineData("--timeout 500ms", 500)]
    [InlineData("--timeout 00:01:00", 60_000)]
    public void Timeout_WithOrWithoutAUnit_IsRead(string arguments, int milliseconds)
    {
        Option<TimeSpan> timeout = ConnectionOptions.Timeout(30);

        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), new Command("verb") { timeout }.Parse(arguments).GetValue(timeout));
    }

    [Theory]
    [InlineData("", "from-variable")]
    [InlineData("--tls-cert ops.crt --tls-key ops.key", null)]
    [InlineData("--tls-cert ops.crt --tls-key ops.key --token-file token.txt", "from-file")]
    [InlineData("--tls-cert ca.crt --tls-key ca.key", "from-variable")]
    [InlineData("--tls-cert ca.crt --tls-key ca.key --tls-nodes dike-*", null)]
    public async Task CertificateFlag_WithARole_OverridesTheTokenVariable(string arguments, string? token)
    {
        using var cli = new RecordedCommandLine();
        await cli.RunAsync("certs", cli.Directory, "--admins", "ops");
        await File.WriteAllLinesAsync(cli.PathOf("token.txt"), ["from-file"], TestContext.Current.CancellationToken);
        string[] flags = [.. $"--tls-ca ca.crt {arguments}".Trim().Split(' ').Select(word => Path.HasExtension(word) ? cli.PathOf(word) : word)];

        Assert.Equal(token, ReadTls(flags, new() { ["DIKE_TOKEN"] = "from-variable\n" }).Token);
    }

    [Fact]
    public async Task Secret_ComesFromItsFile_OrElseFromAVariable()
    {
        const string Secret = "7f3a91c4e85b06d2f1a7c93e5b80d4f6";
        using var cli = new RecordedCommandLine();
        await File.WriteAllTextAsync(cli.PathOf("secret"), $"file{Secret}", TestContext.Current.CancellationToken);
        Dictionary<string, string> all = new() { ["DIKE_SECRET"] = Secret, ["Dike__Cluster__Secret"] = $"node{Secret}", ["DIKE_TOKEN"] = "token" };

        Assert.True(ReadTls(["--secret-file", cli.PathOf("secret")], all) is { Secret: $"file{Secret}", Token: null });
        Assert.True(ReadTls([], all) is { Secret: Secret, Token: "token" });
        Assert.Equal(Secret, ReadTls([], new() { ["Dike__Cluster__Secret"] = Secret }).Secret);
        Assert.Matches("^DIKE_SECRET is empty", Assert.Throws<UsageException>(() => ReadTls([], new() { ["DIKE_SECRET"] = "" })).Message);
    }

    [Theory]
    [InlineData("status --node a --secret hunter2")]
    [InlineData("call Ring k Add --secret=hunter2")]
    [InlineData("status --node a --secret-file hunter2")]
    public async Task Secret_AsAnArgument_IsRefusedAndNotRepeated(string arguments)
    {
        using var cli = new RecordedCommandLine();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync(arguments.Split(' ')));

        Assert.Contains("--secret-file", cli.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void NamingOptions_ComeFromFlagsOrVariables()
    {
        DikeClientOptions[] both =
        [
            ReadTls(["--tls-ca", "ca", "--tls-alt-names", "--tls-node-name", "{node}.a", "--tls-nodes", "*.a"], new() { ["DIKE_TLS_NODES"] = "b" }),
            ReadTls(["--tls-ca", "ca"], new() { ["DIKE_TLS_ALT_NAMES"] = "true", ["DIKE_TLS_NODE_NAME"] = "{node}.a", ["DIKE_TLS_NODES"] = "*.a" }),
        ];

        Assert.All(both, options => Assert.True(options.Tls is { UseAlternativeNames: true, NodeName: "{node}.a", Roles.Node: ["*.a"] }));
    }

    [Theory]
    [InlineData("status --node a:0,7400 --timeout 00:30 --rows 0", "'a:0'", "'7400'", "'00:30'", "--rows 0")]
    [InlineData("skip --node a:0 --node b:0 --timeout 2h 1 0", "'a:0'", "'b:0'", "'2h'", "SLOT 0")]
    [InlineData("status --node a:0 --timeout", "'a:0'", "--timeout")]
    [InlineData("status --node a:0 --timeout 1 --timeout 2", "'a:0'", "--timeout")]
    public async Task Run_SeveralWrongOptions_ReportsAll(string arguments, params string[] expected)
    {
        using var cli = new RecordedCommandLine();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync(arguments.Split(' ')));

        Assert.All(expected, part => Assert.Contains(part, cli.Error, StringComparison.Ordinal));
    }

    private static DikeClientOptions ReadTls(string[] flags, Dictionary<string, string> variables)
    {
        var verb = new Command("verb");
        ConnectionOptions.AddTls(verb);
        return ConnectionOptions.ClientOptions(verb.Parse(flags), TimeSpan.FromSeconds(1), variables.GetValueOrDefault);
    }
}
