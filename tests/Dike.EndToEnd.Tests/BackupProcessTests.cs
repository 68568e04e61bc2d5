using System.Diagnostics;
using Dike.Backup;
using Dike.Benchmarks.Backup;
using Dike.Client;
using Dike.Node;
using Dike.Wire;

namespace Dike.EndToEnd.Tests;

/// <summary>Backups of real nodes, with the <c>dike</c> tool as a process.</summary>
public sealed class BackupProcessTests
{
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(3);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task ThreeNodes_BackedUpDuringTransfersAndDestroyed_KeepTheTotalOnOneAndOnFive()
    {
        Tier.FullOnly();
        using var directory = new TemporaryDirectory();

        string output = await EndAsync(0, BenchmarkProcess.Start(directory, "backup", "--state-mb", "1", "--warm-up", "500", "--onto", "1,5"));

        Assert.Matches(@"(?s)restore1\.transfers (\d{3,})\b.*restore5\.transfers \1\b", output);
    }

    [SlowFact]
    public async Task Tool_CreatesVerifiesAndRestores_AndRefusesWhatWouldLoseData()
    {
        using var directory = new TemporaryDirectory();
        using DikeListener from = DikeListener.Bind("127.0.0.1:0"), to = DikeListener.Bind("127.0.0.1:0");
        await using DikeNode source = await StartAsync(directory, "source", from), target = await StartAsync(directory, "target", to);
        await source.Client.Admin.CreateRingAsync(nameof(BankAccount), 2, 1, cancellationToken: Token);
        await source.Client.BankAccount("a").OpenAsync(7, 3, Token);
        string file = Path.Combine(directory.Path, "backup");

        Assert.Matches("(?s)is written.*Writing: 1 of 1", await RunAsync(0, "backup", "create", file, "--node", from.Address));
        Assert.Matches("never replaces a file", await RunAsync(2, "backup", "create", file, "--node", from.Address));
        Assert.Matches("\"keys\": 1", await RunAsync(0, "backup", "verify", file, "--json"));
        Assert.Matches("never overwrites data", await RunAsync(1, "backup", "restore", file, "--node", from.Address));
        Assert.Matches("is restored", await RunAsync(0, "backup", "restore", file, "--node", to.Address));
        Assert.Matches("hold locks: 0", await RunAsync(0, "transactions", "--node", to.Address));
        Assert.Equal((7, 0, 3), await target.Client.BankAccount("a").AuditAsync(Token));
        Assert.Equal([file], Directory.GetFiles(directory.Path));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.Matches("not a Dike backup", await RunAsync(1, "backup", "verify", directory.Write("other", "some other file")));

        await source.Client.Admin.CreateRingAsync(nameof(BankAccount), 1, 1, "second", Token);
        Assert.Matches(
            "(?s)ring in the backup.*second", await RunAsync(0, "backup", "create", "--ring", "second", "--yes", file + 2, "--node", from.Address));
        Assert.Matches("no ring 'x'", await RunAsync(1, "backup", "create", file + 3, "--ring", "second", "--ring", "x", "--node", from.Address));
    }

    [Fact]
    public async Task ClientStallsAfterItsFence_TransactionsContinue_AndItsCaptureIsRefused()
    {
        using var directory = new TemporaryDirectory();
        using DikeListener listener = DikeListener.Bind("127.0.0.1:0");
        await using DikeNode node = await StartAsync(directory, "node", listener);
        await node.Client.Admin.CreateRingAsync(nameof(BankAccount), 2, 1, cancellationToken: Token);
        var calls = new BackupCalls(ToolChannel.Of(node.Client.Admin), "The backup", 1, Token);
        var coordinator = new RingPartition(nameof(BankAccount), 0);
        long drained = (await calls.ToLeaderAsync(coordinator, BackupAction.Fence, 300)).Slot;

        await node.Client.TransactAsync(all => Array.ForEach([.. "abcdefgh"], key => all.BankAccount($"{key}").Book(1)), cancellationToken: Token);

        var error = await Assert.ThrowsAsync<CommandRejectedException>(() => calls.ToLeaderAsync(coordinator, BackupAction.Unfence, drained));
        Assert.Equal(BackupCall.InterruptedCode, error.RejectionCode);
    }

    [Fact]
    public async Task ChosenRing_TakesPartInATransactionAfterItsFence_ItsCaptureIsRefused()
    {
        using var directory = new TemporaryDirectory();
        using DikeListener listener = DikeListener.Bind("127.0.0.1:0");
        await using DikeNode node = await StartAsync(directory, "node", listener);
        await node.Client.Admin.CreateRingAsync(nameof(BankAccount), 1, 1, "other", Token);
        await node.Client.Admin.CreateRingAsync(nameof(BankAccount), 1, 1, "chosen", Token);
        var unused = new UnusedRings((AdminClient)node.Client.Admin, Token);
        var cut = new BackupCut(new BackupCalls(ToolChannel.Of(node.Client.Admin), "The backup", 1, Token), ["chosen"], unused);
        await cut.SurveyAsync();
        await cut.FenceAsync(300);

        await node.Client.TransactAsync(all => Array.ForEach(["other", "chosen"], ring => all.BankAccount("a", ring).Book(1)), null, Token);

        Assert.Equal(BackupCall.InterruptedCode, (await Assert.ThrowsAsync<CommandRejectedException>(cut.UnfenceAsync)).RejectionCode);
    }

    private static Task<DikeNode> StartAsync(TemporaryDirectory directory, string name, DikeListener listener)
    {
        var options = new DikeNodeOptions
        {
            Node = { Name = name, Listener = listener, DataDirectory = Path.Combine(directory.Path, name) },
            Client = { Timeout = Bound },
        };
        options.StateMachines.Add<BankAccount>();
        return DikeNode.StartAsync(options, Token);
    }

    private static Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "Dike.Cli.dll"), .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        return EndAsync(exitCode, Process.Start(start)!);
    }

    private static async Task<string> EndAsync(int exitCode, Process started)
    {
        using Process process = started;
        try
        {
            Task<string[]> streams = Task.WhenAll(process.StandardOutput.ReadToEndAsync(Token), process.StandardError.ReadToEndAsync(Token));
            await process.WaitForExitAsync(Token).WaitAsync(Bound, Token);
            string output = string.Concat(await streams);
            Assert.True(process.ExitCode == exitCode, output);
            return output;
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }
}
