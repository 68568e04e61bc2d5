using System.CommandLine;
using System.Text.Json;
using Dike.Cli.Workflows;
using Dike.Compatibility;
using Dike.Workflows;

namespace Dike.Cli.Commands;

/// <summary><c>workflows</c>: lists, shows, retries and cancels instances.</summary>
internal sealed class WorkflowsCommand(Terminal terminal) : ICliVerb
{
    private readonly Option<bool> _json = new("--json") { Description = "Writes a JSON document." };

    public Command Command => field ??= new("workflows", "Lists, shows, retries and cancels the instances of workflows.")
    {
        List(),
        ForInstance(new("show", "Shows an instance's steps, and what it waits for."), ShowAsync),
        Retry(),
        Cancel(),
        Expire(),
        Unused(),
    };

    private static Option<T?> Choice<T>(string name, string description)
        where T : struct, Enum
    {
        Dictionary<string, T> words = Enum.GetValues<T>().ToDictionary(value => WorkflowText.WordOf(value), StringComparer.OrdinalIgnoreCase);
        return new(name)
        {
            HelpName = string.Join('|', words.Keys),
            Description = description,
            CustomParser = result =>
            {
                if (!words.TryGetValue(result.Tokens[0].Value, out T value))
                {
                    result.AddError($"{name} takes one of: {string.Join(", ", words.Keys)}.");
                }

                return value;
            },
        };
    }

    private Command List()
    {
        var ring = new Argument<string?>("RING") { Arity = ArgumentArity.ZeroOrOne, Description = "Default: all rings that have a workflow." };
        Option<WorkflowPhase?> status = Choice<WorkflowPhase>("--status", "Only instances with this status.");
        var limit = new Option<int>("--limit") { HelpName = "N", Description = "The most instances to list.", DefaultValueFactory = _ => 100 };
        OptionNumbers.Require(limit, 0, 1_000_000);
        return Connected(
            new("list", "Lists instances, and counts all by status.") { ring, status, limit },
            (parsed, client, token) => new WorkflowListJob(terminal, parsed.GetValue(status), parsed.GetValue(limit), parsed.GetValue(_json))
                .RunAsync(client, parsed.GetValue(ring), token));
    }

    private Command Retry()
    {
        var fromStart = new Option<bool>("--from-start") { Description = "Runs all steps again, also those that have succeeded." };
        return ForInstance(
            new("retry", "Resumes a failed instance.") { fromStart },
            (parsed, ring, key) => OrderAsync(parsed, ring, key, GeneratedCommands.Retry, parsed.GetValue(fromStart) ? "true" : "false"));
    }

    private Command Cancel()
    {
        Option<WorkflowCancelMode?> mode = Choice<WorkflowCancelMode>(
            "--mode", "wait, the default, compensates when the calls under way have ended. abandon compensates at once. terminate runs no code.");
        return ForInstance(
            new("cancel", "Cancels an instance. It may still be compensating afterwards.") { mode },
            (parsed, ring, key) => OrderAsync(parsed, ring, key, GeneratedCommands.Cancel, $"{parsed.GetValue(mode) ?? WorkflowCancelMode.Wait}"));
    }

    private Command Expire()
    {
        var ring = new Argument<string>("RING") { Description = "The ring, which by default has its machine's name." };
        return Connected(
            new("expire", "Applies an added or shortened KeepFor to the instances that have ended. It forgets those past it.") { ring },
            async (parsed, client, token) => await new WorkflowExpiryJob(terminal, parsed.GetValue(_json))
                .RunAsync(await WorkflowRing.FindAsync(client, parsed.GetRequiredValue(ring), token), token));
    }

    private Command Unused()
    {
        var ring = new Argument<string>("RING") { Description = "The ring, which by default has its machine's name." };
        var assembly = new Argument<string>("ASSEMBLY") { Description = "The .dll with the workflow, from the build that the nodes run." };
        return Connected(
            new("unused", "Says which retired methods and patches no instance needs.") { ring, assembly },
            async (parsed, client, token) => await new UnusedCodeJob(terminal, parsed.GetValue(_json))
                .RunAsync(await WorkflowRing.FindAsync(client, parsed.GetRequiredValue(ring), token), parsed.GetRequiredValue(assembly)));
    }

    private Command ForInstance(Command command, Func<ParseResult, WorkflowRing, string, Task<int>> run)
    {
        var ring = new Argument<string>("RING") { Description = "The ring, which by default has its machine's name." };
        var key = new Argument<string>("KEY") { Description = "The instance's key." };
        command.Add(ring);
        command.Add(key);
        return Connected(command, async (parsed, client, token) =>
            await run(parsed, await WorkflowRing.FindAsync(client, parsed.GetRequiredValue(ring), token), parsed.GetRequiredValue(key)));
    }

    private Command Connected(Command command, Func<ParseResult, IDikeClient, CancellationToken, Task<int>> run)
    {
        command.Add(_json);
        return command.Connected(terminal, CallCommand.TimeoutSeconds, RunAsync, CallCommand.DevNodes);

        Task<int> RunAsync(ParseResult parsed, IDikeClient client, CancellationToken token)
        {
            UnknownOptions.Refuse(parsed);
            return run(parsed, client, token);
        }
    }

    private async Task<int> ShowAsync(ParseResult parsed, WorkflowRing ring, string key)
    {
        WorkflowDetails details = await ring.DescribeAsync(key);
        string json = JsonSerializer.Serialize(details, WorkflowJson.Readable.WorkflowDetails);
        terminal.WriteReport(parsed.GetValue(_json), json, WorkflowText.LinesOf(details));
        return details.Status.Phase == WorkflowPhase.NotStarted ? ExitCode.Failed : ExitCode.Done;
    }

    private async Task<int> OrderAsync(ParseResult parsed, WorkflowRing ring, string key, string command, string value)
    {
        bool isApplied = false;
        try
        {
            await ring.OrderAsync(key, command, value);
            isApplied = true;
            var row = new WorkflowRow(ring.Name, key, await ring.GetStatusAsync(key));
            string json = JsonSerializer.Serialize(row, WorkflowJson.Readable.WorkflowRow);
            terminal.WriteReport(parsed.GetValue(_json), json, [WorkflowText.LineOf(row)]);
            return ExitCode.Done;
        }
        catch (Exception error) when (error is OperationCanceledException || (isApplied && error is DikeException))
        {
            // The usual advice to repeat the command could run all steps a third time.
            await terminal.Error.WriteLineAsync($"The command {(isApplied ? "was" : "may have been")} applied. See 'dike workflows show'.");
            return isApplied ? ExitCode.Done : ExitCode.Failed;
        }
    }
}
