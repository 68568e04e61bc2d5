using System.Diagnostics.Metrics;
using System.Security.Cryptography.X509Certificates;
using Dike.Client;
using Dike.Node.Tests.Running;
using Dike.Security;
using static Dike.Node.Tests.Security.CompanyPki;

namespace Dike.Node.Tests.Security;

public sealed class CertificateLifetimeTests : IDisposable
{
    private const string Subject = "CN=expiring,OU=dike-node";

    private readonly CompanyPki _pki = new();
    private readonly RecordingLoggers _log = new();

    public void Dispose()
    {
        _pki.Dispose();
        _log.Dispose();
    }

    [SlowTheory]
    [InlineData(1, 90, "CN=expiring")]
    [InlineData(60, 1, "CN=issuer")]
    public async Task Node_WithOneDayLeft_WarnsAndHasAGauge(int ownDays, int issuerDays, string named)
    {
        X509Certificate2 issuer = Authority("issuer", _pki.Root, issuerDays);
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            options.Node.Name = "expiring";
            _pki.Install(options.Tls, _pki.Root, Leaf(issuer, Subject, lastDay: ownDays), issuer);
        });
        Dictionary<(string Gauge, object? Node), long> gauges = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "dike.certificate.time_left")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => gauges[(instrument.Name, tags[0].Value)] = value);

        listener.Start();
        listener.RecordObservableInstruments();

        Assert.InRange(gauges[("dike.certificate.time_left", "expiring")], TimeSpan.SecondsPerDay / 2, TimeSpan.SecondsPerDay);
        Assert.Matches($"{named}.* expires at .* Renew it", cluster.Logs[0].Lines.First(line => line.EventId == 2703).Text);
    }

    [Fact]
    public void Watch_WithoutConnections_WarnsDailyUntilTheRenewal()
    {
        var time = new DayClock();
        DikeTlsOptions tls = _pki.Install(new(), _pki.Root, Leaf(_pki.Root, Subject, lastDay: 20));
        using var context = new TlsContext(tls, "expiring", _log.CreateLogger("tls")) { Time = time };
        context.Watch();
        Assert.Null(context.ExpiryWarning);

        Array.ForEach([10, 10, 11, 21], time.TickOn);
        Assert.Contains("expired at", context.ExpiryWarning, StringComparison.Ordinal);

        _pki.Install(tls, _pki.Root, Leaf(_pki.Root, Subject));
        time.TickOn(22);
        Assert.Null(context.ExpiryWarning);
        Assert.Equal(3, _log.Count(2703));
    }

    [Fact]
    public void Client_IgnoresAnExpiredReplacement_ButTakesOneOfAnotherCa()
    {
        DikeTlsOptions tls = _pki.Install(new(), _pki.Root, Leaf(_pki.Root, "CN=first"));
        using var context = new TlsContext(tls, null, _log.CreateLogger("tls"));

        _pki.Install(tls, _pki.Root, Leaf(_pki.Root, "CN=expired", lastDay: -1));
        Assert.Equal("CN=first", context.Refresh().Own!.TargetCertificate.Subject);
        Assert.Contains("expired at", _log.Single(2701).Text, StringComparison.Ordinal);

        _pki.Install(tls, _pki.Root, Leaf(Authority("clients", null), "CN=second"));
        Assert.Equal("CN=second", context.Refresh().Own!.TargetCertificate.Subject);
    }

    [Fact]
    public async Task NodeAndClient_DisposeTheirKeys()
    {
        using var ca = new TestAuthority();
        await using TestCluster cluster = await ca.StartAsync(1);
        DikeClient client = await DikeClient.ConnectAsync(cluster.Addresses, ca.WithCertificate("ops", DikeRole.Admin));
        X509Certificate2[] loaded = [OwnOf(client), OwnOf(cluster.Client)];

        await client.DisposeAsync();
        await cluster.StopNodeAsync(0);

        Assert.All(loaded, certificate => Assert.Equal(0, certificate.Handle));

        static X509Certificate2 OwnOf(IDikeClient dike) => ToolChannel.Of(dike.Admin).Settings.Tls()!.Refresh().Own!.TargetCertificate;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void SelectorsCertificate_IsImportedAsOnWindows_AndOnlyTheCopyIsDisposed(bool imports)
    {
        using X509Certificate2 selected = Leaf(_pki.Root, "CN=ops");
        var tls = new DikeTlsOptions { CertificateSelector = () => selected, TrustedCaSelector = () => [_pki.Root] };
        var source = new CertificateSource(tls) { ImportsKeys = imports };
        X509Certificate2 used = source.Read().Own!.TargetCertificate;

        source.Dispose();

        Assert.Equal((imports, true), (used.Handle == 0, selected.HasPrivateKey));
    }

    private sealed class DayClock : TimeProvider
    {
        private int _day;
        private TimerCallback? _tick;

        public override DateTimeOffset GetUtcNow() => TestAuthority.Now.AddDays(_day);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _tick = callback;
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }

        public void TickOn(int day)
        {
            _day = day;
            _tick!(null);
        }
    }
}
