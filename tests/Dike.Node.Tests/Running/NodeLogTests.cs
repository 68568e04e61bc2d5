using System.Net;
using System.Net.Sockets;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Tests.Running;

/// <summary>The log shows a handler's bug, and little else.</summary>
public sealed class NodeLogTests
{
    private const string Key = "a-key-of-more-than-sixteen-characters";

    [SampledTheory(IsSlow = true)]
    [InlineData("Divide", false)]
    [InlineData("Divide", true)]
    [InlineData("Share", false)]
    public async Task Handler_Throws_ErrorNamesItAndOneNodeLogsTheStack(string method, bool inTransaction)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, (_, options) => options.StateMachines.Add<Faucet>(m => m.Partitions = 2));
        IDikeClient dike = cluster.Client;

        var error = await Assert.ThrowsAsync<CommandFailedException>(() => inTransaction ? dike.TransactAsync(Build)
            : method == "Divide" ? dike.Faucet(Key).DivideAsync(0)
            : dike.Faucet(Key).ShareAsync(0));

        Assert.Equal(("Faucet", method, Key), (error.Machine, error.Command, error.Key));
        Assert.Contains($"Faucet.{method} of key '{Key[..16]}", error.Message, StringComparison.Ordinal);
        await Eventually.TrueAsync(() => cluster.Logs.Any(log => log.Count(2503) > 0), "the stack trace");
        LogLine logged = Assert.Single(cluster.Logs.SelectMany(log => log.Lines), line => line.EventId == 2503);
        Assert.Contains($"Faucet.{method} on key '{Key}'", logged.Text, StringComparison.Ordinal);
        Assert.Contains("Faucet", logged.Exception!.StackTrace, StringComparison.Ordinal);

        static void Build(IDikeTransaction transaction)
        {
            transaction.Faucet("other").Divide(1);
            transaction.Faucet(Key).Divide(0);
        }
    }

    [Fact]
    public void Handler_ThrowsOften_IsLoggedOncePerIntervalAndKind()
    {
        using var loggers = new RecordingLoggers();
        var log = new HandlerFailureLog("n", loggers.CreateLogger("n"));
        var failed = new FailedHandler(new MachineType<Faucet>().Contract, 1, "k", default, new DivideByZeroException());

        log.Write(failed, "r", 0);
        log.Write(failed, "r", 1);
        log.Write(failed with { Error = new FormatException() }, "r", 2);
        log.Write(failed with { Key = "other" }, "r", HandlerFailureLog.IntervalMs - 1);
        log.Write(failed, "r", HandlerFailureLog.IntervalMs);

        Assert.Equal(3, loggers.Lines.Count);
        Assert.Contains("2 such failures", loggers.Lines[2].Text, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task BootstrapAndProbes_LogOnlyTheStartupSummary()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, (_, options) =>
        {
            // No member is taken for gone on a busy machine.
            options.ElectionTimeout = TimeSpan.FromSeconds(5);
            options.StateMachines.OptionsOf("Tally").Partitions = 2;
        });
        await cluster.Client.Tally("k").AddAsync(1);
        foreach (byte[] probe in (byte[][])[[], "GET /health HTTP/1.1\r\n\r\n"u8.ToArray()])
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPEndPoint.Parse(cluster.Addresses[0]));
            await socket.SendAsync(probe);
            string port = $":{((IPEndPoint)socket.LocalEndPoint!).Port}";
            socket.Close();
            await Eventually.TrueAsync(() => cluster.Logs[0].Lines.Any(line => line.Text.Contains(port, StringComparison.Ordinal)), "its end");
        }

        // On a busy machine a client may rightly report a node that is slow to answer.
        IEnumerable<LogLine> lines = cluster.Logs.SelectMany(log => log.Lines)
            .Where(line => !line.Text.Contains("was cut: no ", StringComparison.Ordinal));
        Assert.DoesNotContain(lines, line => line is { Level: > LogLevel.Debug, EventId: not (2100 or 2201 or 2202 or 2402) });
    }
}
