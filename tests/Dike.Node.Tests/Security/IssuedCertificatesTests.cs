using System.Security.Cryptography.X509Certificates;
using Dike.Node.Tests.Running;
using Dike.Security;
using Dike.Wire;
using static Dike.Node.Tests.Security.CompanyPki;

namespace Dike.Node.Tests.Security;

public sealed class IssuedCertificatesTests : IDisposable
{
    private const string Admin = "CN=ops,OU=dike-admin+OU=team";

    private readonly CompanyPki _pki = new();

    public void Dispose() => _pki.Dispose();

    [SlowFact]
    public async Task TrustedIntermediate_AdmitsOnlyValidCertificatesBelowIt()
    {
        X509Certificate2 root = _pki.Root, prod = Authority("prod", root), staging = Authority("staging", root);
        X509Certificate2 team = Authority("team", prod), namesake = Authority("prod", root), shop = Leaf(prod, "CN=shop");
        X509Certificate2 retired = Authority("retired", root, lastDay: -1);
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            _pki.Install(options.Tls, prod, Leaf(prod, "CN=node-0,OU=dike-node"), prod, root);
            File.AppendAllLines(options.Tls.TrustedCa!, ["", retired.ExportCertificatePem()]);
        });
        (string Answer, X509Certificate2[] Chain)[] callers =
        [
            ("^Welcome", [Leaf(prod, Admin)]),
            ("^Welcome", [Leaf(team, Admin), team, prod, root]),
            ("trusted CA", [Leaf(staging, Admin), staging, prod, root]),
            ("trusted CA", [Leaf(root, Admin)]),
            ("trusted CA|^closed", [Leaf(namesake, Admin), namesake]),
            ("trusted CA|is invalid", [Leaf(shop, Admin), shop]),
            ("expired at", [Leaf(prod, Admin, lastDay: -1)]),
            ("'CN=retired' expired at", [Leaf(retired, Admin)]),
        ];

        await Assert.AllAsync(callers, async expected =>
        {
            await using RawCaller caller = await RawCaller.ConnectAsync(cluster, _pki.Install(new(), prod, expected.Chain));
            Frame? answer = await caller.AskAsync(RawCaller.ClientHello());
            Assert.Matches(expected.Answer, answer is Refused refused ? refused.Reason : answer?.Kind.ToString() ?? "closed");
        });
        await Assert.ThrowsAsync<TlsException>(() => RawCaller.ConnectAsync(cluster, _pki.Install(new(), staging, Leaf(prod, Admin))));
    }

    // On a connection, the TLS library may end the handshake before Dike sees such a chain.
    [Fact]
    public void TrustedIntermediate_NeedsItsSignatureAndNotJustItsName()
    {
        X509Certificate2 prod = Authority("prod", _pki.Root), namesake = Authority("prod", _pki.Root), team = Authority("team", namesake);

        Assert.All([namesake, team], issuer =>
        {
            using var source = new CertificateSource(_pki.Install(new(), prod, Leaf(issuer, "CN=a,OU=dike-node"), team));
            Assert.Contains("trusted CA", source.Read().RefuseAsNode("a"), StringComparison.Ordinal);
        });
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("CN={node}.dike.test,OU=dike-node", "", "{node}.dike.test", null)]
    [InlineData("", "dike.test {node}.dike.test", "{node}.dike.test", "*.dike.test")]
    [InlineData("CN=dike", "*.dike.test", "*.dike.test", "*.dike.test")]
    [InlineData("", "spiffe://test/sa/dike", "spiffe://test/sa/dike", "spiffe://test/sa/dike")]
    public async Task Cluster_WithAnIssuersNames_ServesOnlyWithTheSettings(string subject, string names, string nodeName, string? nodes)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, (_, options) =>
        {
            Configure(_pki.Install(options.Tls, _pki.Root, Leaf(_pki.Root, Fill(subject), Fill(names))));
            options.Tls.Roles.Admin.Add("ops");

            string Fill(string text) => text.Replace("{node}", options.Node.Name, StringComparison.Ordinal);
        });
        var client = new DikeClientOptions { Timeout = TestCluster.Bound };
        _pki.Install(client.Tls, _pki.Root, Leaf(_pki.Root, "CN=ops"));
        await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeClient.ConnectAsync(cluster.Addresses, client));

        Configure(client.Tls);
        await using DikeClient ops = await DikeClient.ConnectAsync(cluster.Addresses, client);
        await ops.Admin.CreateRingAsync("Tally", 1, 3);

        Assert.Equal(1, await ops.Tally("k").AddAsync(1));
        Assert.Equal(2, await cluster.Client.Tally("k").AddAsync(1));

        void Configure(DikeTlsOptions tls)
        {
            (tls.UseAlternativeNames, tls.NodeName) = (names is not "", nodeName);
            if (nodes is not null)
            {
                tls.Roles.Node.Add(nodes);
            }
        }
    }

    [Theory]
    [InlineData("", "other.test dike-0.test", "dike-0.test", DikeRole.Node)]
    [InlineData("", "dike-0.staging.test", "dike-0.staging.test", null)]
    [InlineData("", "dike-0@mail.test", "dike-0@mail.test", null)]
    [InlineData("CN=dike-0.test", "other.test", "other.test", null)]
    [InlineData("", "jane@ops.test", "jane@ops.test", DikeRole.Admin)]
    [InlineData("CN=Jane Doe", "", "Jane Doe", DikeRole.Admin)]
    [InlineData("CN=Jane", "", "Jane", null)]
    [InlineData(Admin, "", "ops", null)]
    [InlineData("CN=shop+OU=dike-client", "", "shop", DikeRole.Client)]
    public void Roles_WithAList_GoOnlyToItsNames(string subject, string names, string name, DikeRole? role)
    {
        var rules = new NamingRules(new() { UseAlternativeNames = true, Roles = { Node = { "dike-*.test" }, Admin = { "*@ops.test, Jane Doe" } } });

        TlsIdentity identity = rules.Read(Leaf(_pki.Root, subject, names));

        Assert.Equal((name, role), (identity.Name, identity.Role));
    }

    [Theory]
    [InlineData(null, "CN=b,OU=dike-node", "is for the name")]
    [InlineData(null, "CN=a.test,OU=dike-node", "is for the name")]
    [InlineData(null, "OU=dike-node", "UseAlternativeNames")]
    [InlineData("{node}.test", "CN=b.test,OU=dike-node", "issue it for 'a.test'")]
    [InlineData("{node}.test", "CN=*.test,OU=dike-node", "is for the name")]
    [InlineData("{node}.test", "CN=a.test", "lacks the node role")]
    public void NodeName_GrantsNothingBeyondItsSetting(string? nodeName, string subject, string cause)
    {
        TlsIdentity identity = new NamingRules(new() { NodeName = nodeName }).Read(Leaf(_pki.Root, subject, "a"));

        Assert.Contains(cause, identity.RefuseAsNode("a"), StringComparison.Ordinal);
    }
}
