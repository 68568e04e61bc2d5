using Dike.Node.Hosting;

namespace Dike.Node.Tests.Hosting;

public sealed class DevSettingsTests
{
    private readonly Dictionary<string, string> _environment = new(StringComparer.Ordinal)
    {
        [DevSettings.Marker] = "1",
        ["Dike__Node__Name"] = "dike-1",
        ["Dike__Node__Listen"] = "127.0.0.1:7401",
        ["Dike__Node__Advertise"] = "127.0.0.1:7401",
        ["Dike__Node__DataDirectory"] = "dev/dike-1",
        ["Dike__Cluster__Seeds"] = "127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402",
    };

    private readonly DikeNodeOptions _options = new()
    {
        Node = { Name = "dike-1", Listen = "127.0.0.1:7401", Advertise = "127.0.0.1:7401", DataDirectory = "data" },
        Cluster = { Seeds = { "127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402" } },
    };

    [Fact]
    public void ReplacedSetting_IsNamedWithBothValues()
    {
        Check();

        Assert.Matches("^Dike:Node:DataDirectory is 'data', but 'dike dev' has given this node 'dev/dike-1'", OptionsCheck.Invalid(_options));
    }

    [Fact]
    public void ReplacedSettings_AreAllRefused()
    {
        _options.Cluster.Seeds.Clear();

        Check();

        Assert.Matches("(?s)DataDirectory is 'data'.*Dike:Cluster:Seeds is .*dike dev", OptionsCheck.Invalid(_options));
    }

    [Fact]
    public void WithoutDikeDev_CodeMayReplaceTheEnvironment()
    {
        _environment.Remove(DevSettings.Marker);

        Check();

        Assert.Empty(_options.ReadProblems);
    }

    private void Check() => DevSettings.Check(_options, _environment.GetValueOrDefault);
}
