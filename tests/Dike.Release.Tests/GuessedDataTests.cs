using System.Collections.Concurrent;
using System.IO.Compression;
using Dike.Node;
using Dike.Testing;

namespace Dike.Release.Tests;

/// <summary>Data of release 0.3 meets an edit that this release would refuse. It opens as it did, with a warning.</summary>
public sealed class GuessedDataTests : IDisposable
{
    private const string Warning = "_paid changes from long to decimal";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("dike-test-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Restore_ConvertsAndWarns_ButNotWhatThisReleaseWrote()
    {
        DikeTestClusterOptions Fractional() => new DikeTestClusterOptions()
            .AddStateMachine<Till>(till => till.Partitions = 1).AddStateMachine<FractionalFare>(fare => fare.Partitions = 1);
        await using FileStream released = File.OpenRead(PathOf("ed5e1bf-former-backup.dikebak"));
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(Fractional());

        BackupInfo info = await DikeBackup.RestoreAsync(cluster.Client, released, cancellationToken: Token);

        Assert.Contains(Warning, Assert.Single(info.Notices), StringComparison.Ordinal);
        Assert.Equal(101m, await cluster.Client.FractionalFare(ShopStage.All[0].Key).PaidAsync(Token));

        await using DikeTestCluster source = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Fare>(fare => fare.Partitions = 1));
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(Fractional());
        await source.Client.Fare("k").PayAsync(1, Token);
        using var current = new MemoryStream();
        await DikeBackup.CreateAsync(source.Client, current, cancellationToken: Token);
        current.Position = 0;
        var refusal = await Assert.ThrowsAsync<ContractMismatchException>(() => DikeBackup.RestoreAsync(target.Client, current, null, Token));
        Assert.Contains(Warning, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_Warns()
    {
        await ZipFile.ExtractToDirectoryAsync(PathOf("ed5e1bf-shops-memory-killed.zip"), _directory.FullName, Token);
        var lines = new ConcurrentQueue<string>();
        using var log = new ProblemLog(lines.Enqueue);
        var listener = DikeListener.Bind("127.0.0.1:0");
        DikeNodeOptions options = NodeHost.Options(Path.Combine(_directory.FullName, ProcessCluster.NameOf(0)), listener, [listener.Address], log);
        options.StateMachines.Add<FractionalFare>(fare => fare.AcceptUpgrade = typeof(DikeNode).Assembly.GetName().Version!.ToString(2));

        await using DikeNode node = await DikeNode.StartAsync(options, Token);

        await Expect.EventuallyAsync(
            () => Task.FromResult(lines.Any(line => line.StartsWith("Warning 2903", StringComparison.Ordinal))), "the warning");
        Assert.Contains(lines, line => line.Contains(Warning, StringComparison.Ordinal));
    }

    public void Dispose() => _directory.Delete(recursive: true);

    private static string PathOf(string file) => Path.Combine(AppContext.BaseDirectory, "Data", file);
}

[StateMachine(nameof(Fare), ClientName = nameof(FractionalFare), Version = 2)]
internal sealed partial class FractionalFare
{
    private decimal _paid;

    [Command]
    public long Pay(long amount) => (long)(_paid += amount);

    [Query]
    public decimal Paid() => _paid;
}
