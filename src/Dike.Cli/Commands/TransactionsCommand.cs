using System.CommandLine;
using System.Text.Json;
using static System.FormattableString;

namespace Dike.Cli.Commands;

/// <summary><c>transactions</c>: which transactions hold locks, and what they wait for.</summary>
internal sealed class TransactionsCommand(Terminal terminal) : ICliVerb
{
    private const int TimeoutSeconds = 5;
    private const int DefaultRows = 50;

    public Command Command { get; } = Make(terminal);

    private static IEnumerable<string> LinesOf(TransactionReport report, int rows)
    {
        foreach (OpenTransaction transaction in report.Transactions.Take(rows))
        {
            yield return Invariant($"{transaction.Id}, begun {transaction.StartedAt:u}, waits for {transaction.WaitsFor}");
            foreach (KeyLock held in transaction.Locks)
            {
                string key = held.Key.Length == 0 ? "" : $"key '{held.Key}' in ";
                yield return Invariant($"  holds {key}partition {held.Partition} of ring '{held.Ring}' ({held.Waiters} waiting)");
            }
        }

        foreach (string problem in report.Problems.Take(rows))
        {
            yield return problem;
        }

        string more = Math.Max(report.Transactions.Length, report.Problems.Length) > rows ? " --rows COUNT shows more." : "";
        yield return Invariant($"Transactions that hold locks: {report.Transactions.Length}.{more}");
    }

    private static Command Make(Terminal terminal)
    {
        var rows = new Option<int>("--rows")
        {
            HelpName = "COUNT",
            Description = "How many transactions are shown at most, oldest first.",
            DefaultValueFactory = _ => DefaultRows,
        };
        var json = new Option<bool>("--json") { Description = "Writes all of them as a JSON document." };
        OptionNumbers.Require(rows, 1, int.MaxValue);
        var command = new Command("transactions", "Lists transactions that hold locks, and what they wait for.")
        {
            rows, json,
        };
        return command.Connected(terminal, TimeoutSeconds, async (parsed, client, token) =>
        {
            TransactionReport report = await client.Admin.GetTransactionsAsync(token);
            await terminal.Output.WriteLineAsync(parsed.GetValue(json)
                ? JsonSerializer.Serialize(report, ReportJson.Readable.TransactionReport)
                : string.Join(terminal.Output.NewLine, LinesOf(report, parsed.GetValue(rows)).Select(line => PlainText.Escape(line))));
            return report.Problems.IsEmpty ? ExitCode.Done : ExitCode.Failed;
        });
    }
}
