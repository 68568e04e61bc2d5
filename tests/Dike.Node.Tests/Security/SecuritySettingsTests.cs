using Dike.Node.Hosting;
using Dike.Node.Security;
using Dike.Node.Tests.Running;
using Microsoft.Extensions.Configuration;

namespace Dike.Node.Tests.Security;

public sealed class SecuritySettingsTests
{
    private const string Secret = "hunter2-hunter2-hunter2";
    private const string Long = SecretTests.New;

    [Fact]
    public void Read_EverySetting_Arrives()
    {
        DikeNodeOptions options = Read(
            "Tls:Certificate:Path=a", "Tls:Certificate:KeyPath=b", "Tls:Certificate:Password=c", "Tls:TrustedCa=d", "Tls:Mode=preferred",
            "Tls:RequireClientCertificate=true", $"Access:Tokens:ops:Secret={Secret}\n", "Access:Tokens:ops:Role=admin",
            "Tls:UseAlternativeNames=true", "Tls:NodeName={node}.e", "Tls:Roles:Node=*.e", "Tls:Roles:Admin:0=f", "Tls:Roles:Client=g",
            "Limits:MaxConnections=7", "Limits:MaxPendingHandshakes=9", "Limits:HandshakeTimeout=3s");

        Assert.Null(OptionsCheck.Invalid(options));
        Assert.True(options.Tls is { Certificate: { Path: "a", KeyPath: "b", Password: "c" }, TrustedCa: "d" });
        Assert.True(options.Tls is { Mode: TlsMode.Preferred, RequireClientCertificate: true });
        Assert.True(options.Tls is { UseAlternativeNames: true, NodeName: "{node}.e", Roles: { Node: ["*.e"], Admin: ["f"], Client: ["g"] } });
        Assert.True(options.Access.Tokens["ops"] is { Secret: Secret, Role: DikeRole.Admin });
        Assert.True(options.Limits is { MaxConnections: 7, MaxPendingHandshakes: 9, HandshakeTimeout.TotalSeconds: 3 });
    }

    [Theory]
    [InlineData("Mode would protect nothing", "Tls:Mode=Required")]
    [InlineData("RequireClientCertificate would protect nothing", "Tls:RequireClientCertificate=true")]
    [InlineData("Access would protect nothing", $"Access:Tokens:a:Secret={Secret}")]
    [InlineData("a section takes no value", $"Access:Tokens:a={Secret}")]
    [InlineData("a section takes no value", $"Tls:Certificate={Secret}")]
    [InlineData("give one of Reader, Client", $"Access:Tokens:a:Role={Secret}")]
    [InlineData("missing or malformed", "Access:Tokens:a:Secret=hunter2")]
    [InlineData("A node needs a certificate", $"Access:Tokens:a:Secret={Secret}", "Access:Tokens:a:Role=Node")]
    [InlineData("another token", $"Access:Tokens:a:Secret={Secret}", $"Access:Tokens:b:Secret={Secret}")]
    [InlineData("set either TrustedCa", "Tls:Certificate:Path=a")]
    [InlineData("TrustedCa 'missing.crt' cannot be read", "Tls:TrustedCa=missing.crt")]
    [InlineData("TrustedCa '' cannot be read", "Tls:TrustedCa=")]
    [InlineData("set either TrustedCa", "Tls:Roles:Admin=ops")]
    [InlineData("Roles:Admin has the item ''", "Tls:Roles:Admin=a,,b")]
    [InlineData("at most one '*'", "Tls:Roles:Node=*.*.svc")]
    [InlineData("NodeName is '{name}.svc'", "Tls:NodeName={name}.svc")]
    [InlineData("'48:00:00', which means 48 days, not hours. Write 48h", "Cluster:ReplaceAfter=48:00:00")]
    [InlineData("Dike:Cluster:Secret is empty", "Cluster:Secret=")]
    [InlineData("Dike:Cluster:Secret is empty", "Cluster:Secret= ", "Insecure=true")]
    [InlineData("Dike:Cluster:Secret is too short", $"Cluster:Secret={Secret}")]
    [InlineData("item 2 is empty", $"Cluster:Secret={Long},")]
    [InlineData("item 2 is too short", $"Cluster:Secret:0={Long}", $"Cluster:Secret:1={Secret}")]
    [InlineData("one value and also an array", $"Cluster:Secret={Long}", $"Cluster:Secret:0={Long}")]
    [InlineData("without spaces", $"Cluster:Secret={Long} {Long}")]
    [InlineData("was not expanded", "Cluster:Secret=$(hunter2_FOR_THE_CLUSTER_IN_PRODUCTION)")]
    [InlineData("a section takes no value", $"Cluster={Long}")]
    [InlineData("give true or false", $"Insecure={Long}")]
    [InlineData("also the cluster's secret", $"Cluster:Secret={Long}", $"Access:Tokens:a:Secret={Long}")]
    [InlineData("TrustedCa '' cannot be read", $"Cluster:Secret={Long}", "Tls:TrustedCa=")]
    [InlineData("openssl rand -hex 32", "Node:Listen=0.0.0.0:7400", "Tls:Mode=Allowed")]
    [InlineData("set either TrustedCa", "Node:Listen=0.0.0.0:7400", "Tls:NodeName=shop")]
    [InlineData("holds PEM text", "Tls:TrustedCa=a", $"Tls:Certificate:Path=-----BEGIN {Secret}")]
    public void Validate_WrongSetting_NamesItButNoSecret(string expected, params string[] settings)
    {
        var error = Assert.Throws<DikeConfigurationException>(() => OptionsCheck.Validate(Read(settings)));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "0.0.0.0:7400")]
    [InlineData(true, "tcp://0.0.0.0", "Insecure=false")]
    [InlineData(true, "[::]:7400")]
    [InlineData(true, "[::ffff:192.0.2.1]:7400")]
    [InlineData(true, "192.0.2.1:0")]
    [InlineData(true, "dike-0:7400")]
    [InlineData(true, "loopback:7400")]
    [InlineData(true, "localhost.example.com:7400")]
    [InlineData(false, "LOCALHOST:7400")]
    [InlineData(false, "127.1.2.3:7400")]
    [InlineData(false, "[::1]:7400")]
    [InlineData(false, "0.0.0.0:7400", "Insecure=true")]
    [InlineData(false, "0.0.0.0:7400", "Tls:TrustedCa=a")]
    [InlineData(false, "0.0.0.0:7400", $"Cluster:Secret={Long}")]
    [InlineData(false, "0.0.0.0:7400", $"Cluster:Secret:0={Long}", $"Cluster:Secret:1={SecretTests.Old}", "Tls:Mode=Allowed")]
    public void Listening_BeyondLoopback_NeedsProtectionOrConsent(bool isRefused, string address, params string[] settings)
    {
        DikeNodeOptions options = Read([$"Node:Listen={address}", .. settings]);
        options.IsDevelopment = true;

        Assert.Matches(isRefused ? "^Dike:Cluster:Secret is not set.*openssl rand.*Dike:Insecure=true.$" : "^$", OptionsCheck.Invalid(options) ?? "");
    }

    [Fact]
    public void Secret_InCode_IsCheckedToo()
    {
        DikeNodeOptions options = Read();
        options.Cluster.Secret = "";

        var error = Assert.Throws<DikeConfigurationException>(() => DikeClient.Create(["a"], new DikeClientOptions { Secret = Secret }));

        Assert.StartsWith("Dike:Cluster:Secret is empty", OptionsCheck.Invalid(options), StringComparison.Ordinal);
        Assert.StartsWith("The client option Secret is too short", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Client_TokenWithoutTls_IsRefusedBeforeConnecting()
    {
        var error = Assert.Throws<DikeConfigurationException>(() => DikeClient.Create([], new DikeClientOptions { Token = Secret }));

        Assert.Contains("never sent in plaintext", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "127.0.0.1:7400")]
    [InlineData(0, "[::1]:7400")]
    [InlineData(0, "localhost:7400")]
    [InlineData(1, "0.0.0.0:7400")]
    [InlineData(1, "dike-0:7400")]
    [InlineData(0, "0.0.0.0:7400", "Tls:TrustedCa=a")]
    [InlineData(0, "0.0.0.0:7400", $"Cluster:Secret={Long}", "Insecure=true")]
    [InlineData(1, "0.0.0.0:7400", $"Cluster:Secret={Long}", "Tls:Mode=Allowed")]
    [InlineData(1, "0.0.0.0:7400", $"Cluster:Secret={Long}", "Tls:Mode=Preferred")]
    [InlineData(1, "[::]:7400", "Tls:TrustedCa=a", "Tls:Mode=Preferred")]
    public void WarnIfExposed_OnlyForPlaintextBeyondLoopback(int warnings, string address, params string[] settings)
    {
        using var log = new RecordingLoggers();

        SecurityLog.WarnIfExposed(log.CreateLogger("node"), Read([$"Node:Listen={address}", .. settings]), address);

        Assert.Equal(warnings, log.Count(2710));
    }

    [SampledTheory]
    [InlineData("48:00:00", null)]
    [InlineData("24:00:00", null)]
    [InlineData("23:00:00", 23)]
    [InlineData("2.00:00:00", 48)]
    [InlineData("7d", 7 * 24)]
    public void HoursThatMeanDays_AreRefused(string text, int? hours)
    {
        DikeNodeOptions options = Read($"Limits:IdempotencyRetention={text}");

        Assert.Equal(hours, OptionsCheck.Invalid(options) is null ? (int)options.Limits.IdempotencyRetention.TotalHours : null);
    }

    private static DikeNodeOptions Read(params string[] settings)
    {
        var options = new DikeNodeOptions { Node = { Name = "n", DataDirectory = "data" } };
        var values = settings.Select(setting => setting.Split('=', 2)).ToDictionary(pair => $"Dike:{pair[0]}", string? (pair) => pair[1]);
        ConfigurationReader.Read(new ConfigurationBuilder().AddInMemoryCollection(values).Build().GetSection("Dike"), options);
        return options;
    }
}
