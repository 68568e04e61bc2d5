using System.Collections.Concurrent;
using System.IO.Compression;
using Dike.Node;

namespace Dike.Release.Tests;

/// <summary>A log from before revisions meets an edited command. Only the <c>replay.dike</c> of its release shows that.</summary>
public sealed class StoredReplayCheckTests : IDisposable
{
    private const string Archive = "502be2a-single.zip";

    private readonly string _directory = Directory.CreateTempSubdirectory("dike-test-").FullName;
    private readonly ConcurrentQueue<string> _problems = [];
    private readonly ProblemLog _log;

    public StoredReplayCheckTests() => _log = new ProblemLog(_problems.Enqueue);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string NodeDirectory => Path.Combine(_directory, ProcessCluster.NameOf(0));

    private string Document => Path.Combine(NodeDirectory, "replay.dike");

    [Theory]
    [InlineData("46062e8-single.zip")]
    [InlineData(Archive)]
    public async Task Start_EditedCommand_IsRefused_AndTheUnchangedBuildOpensTheData(string archive)
    {
        await ExtractAsync(archive);

        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(StartAsync<GreedyAccount>);

        Assert.Contains($"the commands of Account in '{NodeDirectory}' come to another state", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"delete '{Document}'", refusal.Message, StringComparison.Ordinal);
        Assert.All(await ReadDepositsAsync<Account>(), sum => Assert.Equal(SingleNodeData.Deposits, sum));
        Assert.Empty(_problems);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_DocumentDeletedOrDamaged_RunsTheLogWithTheEdit_AndWritesNoOther(bool isDamaged)
    {
        await ExtractAsync(Archive);
        byte[] bytes = await File.ReadAllBytesAsync(Document, Token);
        bytes[bytes.AsSpan().IndexOf("Account"u8)] ^= 1;
        File.Delete(Document);
        if (isDamaged)
        {
            await File.WriteAllBytesAsync(Document, bytes, Token);
        }

        Assert.Contains(await ReadDepositsAsync<GreedyAccount>(), sum => sum < SingleNodeData.Deposits);
        Assert.Equal(isDamaged, _problems.Any(line => line.StartsWith("Warning 2118", StringComparison.Ordinal)));
        Assert.Equal(isDamaged, File.Exists(Document));
    }

    [Fact]
    public async Task Start_CheckRunsOutOfMemory_IsRefused()
    {
        await ExtractAsync(Archive);

        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(StartAsync<StarvedAccount>);

        Assert.Matches("could not be checked against the commands of Account .*: no room. Nothing was changed", refusal.Message);
    }

    public void Dispose()
    {
        _log.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private Task ExtractAsync(string archive) =>
        ZipFile.ExtractToDirectoryAsync(Path.Combine(AppContext.BaseDirectory, "Data", archive), _directory, Token);

    private Task<DikeNode> StartAsync<T>()
        where T : class, IStateMachine<T>
    {
        var options = new DikeNodeOptions
        {
            Node = { Name = ProcessCluster.NameOf(0), DataDirectory = NodeDirectory, Listen = "127.0.0.1:0" },
            Client = { Timeout = Expect.Timeout },
            LoggerFactory = _log,
        };
        options.StateMachines.Add<T>();
        return DikeNode.StartAsync(options, Token);
    }

    private async Task<long[]> ReadDepositsAsync<T>()
        where T : class, IStateMachine<T>
    {
        await using DikeNode node = await StartAsync<T>();
        await node.Ready.WaitAsync(Expect.Timeout, Token);
        return await Task.WhenAll(SingleNodeData.Keys.Select(key => node.Client.Account(key).DepositedByAsync("caller", Token)));
    }
}

/// <summary>The commands that the archives hold, with deposits that keep a fee.</summary>
[StateMachine(nameof(Account), ClientName = nameof(GreedyAccount))]
internal sealed partial class GreedyAccount
{
    private readonly Dictionary<string, long> _deposits = [];
    private long _balance;

    [Command]
    public long Deposit(long amount, string source)
    {
        _deposits[source] = DepositedBy(source) + amount - 1;
        return _balance += amount - 1;
    }

    [Command]
    public void DepositLater(long amount, TimeSpan delay, CommandContext context) => context.After(this, delay).Deposit(amount, "timer");

    [Query]
    public long DepositedBy(string source) => _deposits.TryGetValue(source, out long sum) ? sum : 0;
}

/// <summary>The same in a process that lacks the memory for a deposit.</summary>
[StateMachine(nameof(Account), ClientName = nameof(StarvedAccount))]
internal sealed partial class StarvedAccount
{
    private readonly Dictionary<string, long> _deposits = [];
    private long _balance;

    [Command]
    public long Deposit(long amount, string source) => amount > 0 ? throw new InsufficientMemoryException("no room") : _balance += amount;

    [Command]
    public void DepositLater(long amount, TimeSpan delay, CommandContext context) => context.After(this, delay).Deposit(amount, "timer");

    [Query]
    public long DepositedBy(string source) => _deposits.TryGetValue(source, out long sum) ? sum : 0;
}
