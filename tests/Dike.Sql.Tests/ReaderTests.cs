using Dike.Backup;
using Dike.Client;
using Dike.Hosting;
using Dike.Wire;

namespace Dike.Sql.Tests;

/// <summary>The role that reads all and changes nothing, on a node with a shared secret.</summary>
public sealed class ReaderTests : IAsyncLifetime
{
    private const string Secret = "5f1c9e0b7a3d48e2b6c4a19d07f3e8526b0d94c7a1e35f80";
    private const string ReaderToken = "c83a51e7d09b46f2a7e15c3d8b20f694";
    private const string Refusal = "the role Reader only reads";

    private readonly OneNode _node = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(_node.PathOf("secret"), Secret, Token);
        await File.WriteAllTextAsync(_node.PathOf("token"), ReaderToken, Token);
        Assert.NotEmpty((await TestTool.RunAsync("certs", _node.PathOf(""), "--secret-file", _node.PathOf("secret"), "--readers", "ann")).Done);
        await _node.RunAsync(options =>
        {
            options.Cluster.Secret = Secret;
            options.Access.ShowData = true;
            options.Access.Tokens["support"] = new() { Secret = ReaderToken, Role = DikeRole.Reader };
            options.StateMachines.AddRing<Product>().AddRing<Alarm>().AddRing<Loan>().AddRing<Review>().AddDataProtectionKeys();
        });
        await _node.Client.Product("tea").CreateAsync("Green tea", 4, Token);
        await _node.Client.Loan("a").LendAsync("Ann", Token);
        await _node.Client.Review("open").StartRunAsync(10, Token);
        await DataProtectionContract.AddAsync(KeysOf(_node.Client), "<key/>", DataProtectionContract.AnyLength);
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Reader_RunsTheCommandsThatRead_AndNoOthers(bool hasToken)
    {
        string[] proof = hasToken
            ? ["--token-file", _node.PathOf("token")]
            : ["--tls-cert", _node.PathOf("ann.crt"), "--tls-key", _node.PathOf("ann.key")];
        await File.WriteAllTextAsync(_node.PathOf("rows.csv"), "key,name,price\ntea,x,1\n", Token);
        string backup = await _node.BackUpAsync("all.dikebak", "--secret-file", _node.PathOf("secret"));

        Assert.Contains("Green tea", (await RunAsync("sql", "from Product, timers, events, workflows left join dead_letters on true")).Done);
        foreach ((string line, string shown) in new Dictionary<string, string>
        {
            ["export Product"] = "Green tea",
            ["state Product tea"] = "Green tea",
            ["keys Product"] = "tea",
            ["call Alarm a Read"] = "0001",
            ["events Loan --no-follow"] = "Ann",
            ["workflows list Review"] = "open",
            ["status"] = "Product",
            ["rings list"] = "Product",
            ["outbox list"] = "",
            ["transactions"] = "",
        })
        {
            Assert.Contains(shown, (await RunAsync(line.Split(' '))).Done, StringComparison.Ordinal);
        }

        string[][] changes =
        [
            ["call", "Product", "tea", "Erase"], ["import", "Product", "Create", _node.PathOf("rows.csv"), "--new-journal"],
            ["rings", "create", "Product", "Other", "--partitions", "1"], ["rings", "delete", "Product", "--yes"],
            ["workflows", "cancel", "Review", "open"],
        ];
        foreach (string[] words in changes)
        {
            ToolRun run = await RunAsync(words);
            Assert.True(run.Code != 0 && $"{run.Error}{run.Output}".Contains(Refusal, StringComparison.Ordinal), $"{words[0]}: {run.Error}");
        }

        Assert.NotEqual(0, (await RunAsync("backup", "restore", backup, "--yes")).Code);
        (await RunAsync("backup", "create", _node.PathOf("own.dikebak"))).Fails("the Data Protection keys need the role Admin");
        Assert.Equal(["""{"name":"Green tea"}"""], (await RunAsync("sql", "select name from Product", "--format", "jsonl")).Lines);

        Task<ToolRun> RunAsync(params string[] words) => _node.ToolAsync([.. words, "--tls-ca", _node.PathOf("ca.crt"), .. proof]);
    }

    [Fact]
    public async Task Reader_GetsNeitherTheDataProtectionKeys_NorAnAdminsBackup_AndCannotRestore()
    {
        var options = new DikeClientOptions { Token = ReaderToken, Tls = { TrustedCa = _node.PathOf("ca.crt") } };
        await using DikeClient reader = await DikeClient.ConnectAsync([_node.Address], options, Token);
        var ofAdmin = new BackupCalls(ToolChannel.Of(_node.Client.Admin), "The backup", 7, Token);
        BackupCalls ofReader = ofAdmin with { Tools = ToolChannel.Of(reader.Admin) };
        var keys = new RingPartition(DataProtectionContract.Name, 0);
        await ofAdmin.ToLeaderAsync(keys, BackupAction.Fence, 0);
        await ofAdmin.CaptureAsync(keys, 4 << 20, new CaptureRequest(4096, []));

        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => DataProtectionContract.ReadAsync(KeysOf(reader), Token));
        await Assert.ThrowsAsync<CommandRejectedException>(() => ofReader.ToNodeAsync("a", BackupAction.Read));
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => ofReader.ToLeaderAsync(new("Alarm", 0), BackupAction.Close));
        await ofReader.ToNodeAsync("a", BackupAction.Release);

        Assert.False((await ofAdmin.ToNodeAsync("a", BackupAction.Read)).Value.IsEmpty);
    }

    private static ICallChannel KeysOf(IDikeClient client) => client.Get(DataProtectionContract.Client, "app");
}
