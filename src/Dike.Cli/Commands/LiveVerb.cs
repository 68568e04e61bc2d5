using System.CommandLine;
using Dike.Cli.Calls;

namespace Dike.Cli.Commands;

/// <summary>Makes a verb that prints lines about a ring until they end, it has enough, its reader leaves, or it is interrupted.</summary>
internal static class LiveVerb
{
    public static Command Printing(
        this Command command, Terminal terminal, Func<ParseResult, PublishedMachine, CancellationToken, IAsyncEnumerable<string>> read)
    {
        var ring = new Argument<string>("RING") { Description = "The ring, which by default has its machine's name." };
        var count = new Option<int?>("--count") { HelpName = "N", Description = "Ends after this many lines." };
        OptionNumbers.Require(count, 1, int.MaxValue);
        command.Arguments.Insert(0, ring);
        command.Add(count);
        command.Add(new Option<bool>("--json") { Description = "Changes nothing: every line is JSON." });
        return command.Connected(terminal, CallCommand.TimeoutSeconds, RunAsync, CallCommand.DevNodes);

        async Task<int> RunAsync(ParseResult parsed, IDikeClient client, CancellationToken token)
        {
            UnknownOptions.Refuse(parsed);
            PublishedMachine machine = await PublishedMachine.FindAsync(client, new() { Ring = parsed.GetRequiredValue(ring) }, token);
            IAsyncEnumerable<string> lines = read(parsed, machine, token);
            return await PrintAsync(terminal, parsed.GetValue(count) is { } most ? lines.Take(most) : lines, token);
        }
    }

    private static async Task<int> PrintAsync(Terminal terminal, IAsyncEnumerable<string> lines, CancellationToken token)
    {
        try
        {
            await foreach (string line in lines)
            {
                // An interrupt must not cut a line, because its reader may continue from the last one's cursor.
                token.ThrowIfCancellationRequested();
                await terminal.Lines.WriteLineAsync(line);
            }
        }
        catch (DikeCursorException error)
        {
            await terminal.Error.WriteLineAsync($"{PlainText.Escape(error.Message)}\nTo start over, leave out --cursor, or give --from-now.");
            return ExitCode.Failed;
        }
        catch (Exception error) when (error is OperationCanceledException || Terminal.IsClosedPipe(error))
        {
            // These are the usual ways to end it.
        }

        return ExitCode.Done;
    }
}
