using System.Text;
using Dike.Node.Hosting;
using Dike.Node.Tests.Running;
using Dike.Tests;
using Microsoft.Extensions.Configuration;

namespace Dike.Node.Tests.Hosting;

/// <summary>Settings as users type them: each gives the right value, or an error that quotes it.</summary>
public sealed class ConfigurationReaderTests
{
    [SlowFact]
    public async Task Read_SeedsInOneValue_ThreeNodesFormOneCluster()
    {
        using var directory = new TemporaryDirectory();
        DikeListener[] listeners = [.. Enumerable.Range(0, 3).Select(_ => DikeListener.Bind($"tcp://{Loopback.OfItsOwn()}"))];
        await using DikeNode first = await StartAsync(0, ",");
        await using DikeNode second = await StartAsync(1, " ");
        await using DikeNode third = await StartAsync(2, ", tcp://");
        await Task.WhenAll(first.Ready, second.Ready, third.Ready).WaitAsync(TimeSpan.FromMinutes(1));

        await first.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await second.Client.Tally("k").AddAsync(2);

        Assert.Equal(5, await third.Client.Tally("k").AddAsync(3));

        Task<DikeNode> StartAsync(int index, string separator)
        {
            DikeNodeOptions options = Read($"Cluster:Seeds={string.Join(separator, listeners.Select(one => one.Address))}", "Client:Timeout=1min");
            options.Node = new() { Name = $"n{index}", Listener = listeners[index], DataDirectory = Path.Combine(directory.Path, $"n{index}") };
            return DikeNode.StartAsync(options);
        }
    }

    [Theory]
    [InlineData("a:1 b:2 c:3", "Cluster:Seeds= a:1, b:2 ,c:3,\r")]
    [InlineData("a:1 b:2 c:3", "Cluster:Seeds=a:1;b:2\nc:3")]
    [InlineData("a:1 b:2 c:3", "Cluster:Seeds:0=a:1,b:2", "Cluster:Seeds:1=c:3")]
    [InlineData("A:7400 10.0.0.1:7400 [::1]:7400", "Cluster:Seeds=TCP://A/ 10.0.0.1 [::1]")]
    [InlineData("Host.:01 127.1:2 10.0.0.001:3", "Cluster:Seeds=Host.:01 127.1:2 10.0.0.001:3")]
    [InlineData("a:1", "Cluster:Seeds=", "Cluster:Seeds:0=a:1")]
    [InlineData("a:1", "Cluster:Seeds=a:1", "Cluster:Seeds:0=a:1")]
    public void Read_Seeds_AreNormalized(string expected, params string[] settings) =>
        Assert.Equal(expected.Split(' '), Valid(settings).Cluster.Seeds);

    [Fact]
    public void Read_ListenAndAdvertise_GetThePortAndTheSpellingOfTheSeed()
    {
        NodeOptions node = Valid("Node:Listen=tcp://0.0.0.0", "Node:Advertise=tcp://B", "Cluster:Seeds=a,b,c", "Insecure=true").Node;

        Assert.Equal(("0.0.0.0:7400", "b:7400"), (node.Listen, node.Advertise));
    }

    [Theory]
    [InlineData("500ms", 500)]
    [InlineData("5s", 5000)]
    [InlineData(" 1.5 S\r", 1500)]
    [InlineData("2\u00A0min", 120_000)]
    [InlineData("1h", 3_600_000)]
    [InlineData("0", 0)]
    [InlineData("00:00:00.5", 500)]
    [InlineData("00:01", 60_000)]
    public void Read_Duration_HasItsUnit(string text, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Valid($"DiskProbeInterval={text}").DiskProbeInterval);

    [Theory]
    [InlineData("16MB", 16 << 20)]
    [InlineData("16 MiB", 16 << 20)]
    [InlineData("0.5Gi", 512 << 20)]
    [InlineData("2048kb", 2 << 20)]
    [InlineData("2000000", 2_000_000)]
    public void Read_Size_IsInPowersOf1024(string text, int bytes) =>
        Assert.Equal(bytes, Valid($"Limits:MaxNodeInFlightBytes={text}").Limits.MaxNodeInFlightBytes);

    [Fact]
    public void Read_JsonWithEmptySectionsAndANumberedEnum_IsAccepted()
    {
        const string Json = """
            { "Dike": { "Cluster": {}, "Limits": {}, "Client": null,
              "StateMachines": { "tally": { "Durability": 1, "AcceptedContract": "", "Partitions": 8, "Replicas": 1 } } } }
            """;
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(Json));
        DikeNodeOptions options = Read(new ConfigurationBuilder().AddJsonStream(stream));

        Assert.Null(OptionsCheck.Invalid(options));
        Assert.Empty(options.Cluster.Seeds);
        StateMachineOptions tally = options.StateMachines.OptionsOf("Tally");
        Assert.Equal((Durability.Buffered, 8, 1), (tally.Durability, tally.Partitions, tally.Replicas));
    }

    [Theory]
    [InlineData("/opt/dike", true)]
    [InlineData("{ \"Lease\": 0 }", false)]
    public void Read_VariableNamedDike_IsRefusedIfItHoldsSettings(string value, bool isValid) =>
        Assert.Equal(isValid, OptionsCheck.Invalid(Read(new ConfigurationBuilder().AddInMemoryCollection([new("DIKE", value)]))) is null);

    [Theory]
    [InlineData("Cluster", "a:1")]
    [InlineData("StateMachines", "Tally")]
    [InlineData("StateMachines:Tally", "Memory")]
    [InlineData("StateMachines:Tally:Durability", "Synced,Memory", "7", "")]
    [InlineData("StateMachines:Tally:Partitions", "0", "4097", "1.000", "1,000", "")]
    [InlineData("HeartbeatInterval", "5", "0.5", "1,5s", "-1s", "5MB", "1m30s", "6s", "", "200000000h", "99999999999999999999999999h")]
    [InlineData("Limits:MaxFrameBytes", "16", "16,5MB", "70000.000", "1GB", "4112MB", "MB", "")]
    [InlineData("Cluster:Seeds", "a,,", "a,,b,c", ",", " ", "3", "a 7400 b", "10.0.0", "10.0.0.1.7400", "10.0.0.010:1", "http://a", "tcp://a/b")]
    [InlineData("Node:Listen", "7400", "*:7400", "a:1,b:2", "::1:7400", "")]
    [InlineData("Node:Advertise", "a:0", "a b", "")]
    [InlineData("Node:DataDirectory", "~/data", "$HOME/data", "\"/data\"", "/no-data ", "")]
    public void Read_WrongValue_IsOneProblemThatQuotesIt(string path, params string[] values) => Assert.All(
        values, value => Assert.StartsWith($"Dike:{path} is '{value}'", Assert.Single(Problems($"{path}={value}")), StringComparison.Ordinal));

    [Theory]
    [InlineData("'a:1' and also the list 'b:1'", "Cluster:Seeds=a:1", "Cluster:Seeds:0=b:1")]
    [InlineData("Dike:Cluster:Seeds:0:Port", "Cluster:Seeds:0=a", "Cluster:Seeds:0:Port=1")]
    [InlineData("Dike:Lease:Unit", "Lease=1s", "Lease:Unit=ms")]
    [InlineData("'tcp://A.:7400', which is already listed as 'a'", "Cluster:Seeds=a,b,tcp://A.:7400")]
    [InlineData("already listed as '[::1]'", "Cluster:Seeds=[::1],b,[0::0:1]")]
    [InlineData("'a', but the node listens on 0.0.0.0:1", "Node:Listen=0.0.0.0:1", "Node:Advertise=a", "Insecure=true")]
    [InlineData("'a,b,c', but the node listens on 0.0.0.0:1", "Node:Listen=0.0.0.0:1", "Cluster:Seeds=a,b,c", "Insecure=true")]
    [InlineData("MaxFrameBytes is 'big'", "Limits:MaxFrameBytes=big", "Limits:MaxCommandBytes=32MB")]
    [InlineData("Replicas is 2: give 1, 3 or 5", "StateMachines:Tally:Replicas=2")]
    [InlineData(@"'a\r'", "Node:Name=a\r")]
    public void Read_WrongSettings_NameTheOneCause(string expected, params string[] settings) =>
        Assert.Contains(expected, Assert.Single(Problems(settings)), StringComparison.Ordinal);

    [Fact]
    public void Validate_SeveralWrongSettings_ReportsAll() => Assert.Equal(
        ["Dike:Lease", "Dike:Node:Nmae", "Dike:Cluster:Seeds", "Dike:Client:Timeout"],
        Problems("Lease=5", "Node:Nmae=a", "Cluster:Seeds=a,a", "Client:Timeout=2h").Select(line => line.Split(' ')[0]));

    [Fact]
    public void Validate_CodeReplacedASetting_NamesTheValueFromCode()
    {
        DikeNodeOptions options = Read("Lease=1s");
        options.Lease = TimeSpan.FromMinutes(1);

        Assert.StartsWith("Dike:Lease is 00:01:00", OptionsCheck.Invalid(options), StringComparison.Ordinal);
    }

    private static string[] Problems(params string[] settings) =>
        Assert.Throws<DikeConfigurationException>(() => OptionsCheck.Validate(Read(settings))).Message.Split(Environment.NewLine);

    private static DikeNodeOptions Valid(params string[] settings)
    {
        DikeNodeOptions options = Read(settings);

        // The host validates, and then the node does.
        OptionsCheck.Validate(options);
        OptionsCheck.Validate(options);
        return options;
    }

    private static DikeNodeOptions Read(params string[] settings) =>
        Read(new ConfigurationBuilder().AddCommandLine([.. settings.Select(setting => $"Dike:{setting}")]));

    private static DikeNodeOptions Read(IConfigurationBuilder configuration)
    {
        var options = new DikeNodeOptions { Node = { Name = "a", DataDirectory = "/data" } };
        ConfigurationReader.Read(configuration.Build().GetSection("Dike"), options);
        options.StateMachines.Add<Tally>();
        return options;
    }
}
