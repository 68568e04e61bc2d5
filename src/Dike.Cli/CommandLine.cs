using System.CommandLine;
using System.CommandLine.Help;
using Dike.Cli.Commands;
using Dike.Cli.Help;

namespace Dike.Cli;

/// <summary>
/// The program without its process: arguments in, exit code out. What is wrong with the arguments is told in one line each before anything is started; Ctrl+C asks the
/// verb to end, and a verb that does not end in time is left behind with the process.
/// </summary>
/// <param name="terminal">The streams.</param>
/// <param name="verbs">The verbs.</param>
internal sealed class CommandLine(Terminal terminal, IReadOnlyList<ICliVerb> verbs)
{
    /// <summary>How long a verb may take to end after Ctrl+C.</summary>
    public static TimeSpan StopTimeout { get; } = TimeSpan.FromSeconds(60);

    /// <summary>Runs the program.</summary>
    /// <param name="arguments">The command line, without the program's name.</param>
    /// <param name="cancellationToken">Ends it in order, like Ctrl+C.</param>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken = default)
    {
        // The parser's own message would repeat the value.
        if (arguments.TakeWhile(word => word != "--").Any(word => word.Split('=', ':')[0] is "--secret" or "--token"))
        {
            return await RefuseAsync(terminal, [SecretSource.NoArgument]);
        }

        var help = new HelpOption { Action = new HelpText() };

        // A RootCommand is named after the assembly, which cannot be "dike" beside Dike.dll. Only it knows the [suggest] of shell completion.
        Command root = arguments is [['[', ..], ..] ? new RootCommand() : new Command("dike") { help, new VersionOption() };
        foreach (ICliVerb verb in verbs)
        {
            root.Subcommands.Add(verb.Command);
        }

        // The keys and values of a call are data: "@alice" names no response file.
        ParserConfiguration syntax = arguments is ["call" or "watch" or "events" or "workflows" or "import" or "export" or "sql", ..]
            ? new() { ResponseFileTokenReplacer = null, EnablePosixBundling = false }
            : new();

        // sql handles signals itself, because Ctrl+C at its prompt ends only the statement.
        TimeSpan? stopTimeout = arguments is ["sql", ..] ? null : StopTimeout;
        return await InvokeAsync(terminal, root.Parse(arguments, syntax), stopTimeout, cancellationToken);
    }

    /// <summary>Runs a parsed command line, or says what is wrong with it.</summary>
    public static async Task<int> InvokeAsync(Terminal terminal, ParseResult parsed, TimeSpan? stopTimeout, CancellationToken cancellationToken)
    {
        if (parsed.Errors.Count > 0)
        {
            return await RefuseAsync(terminal, [.. parsed.Errors.Select(error => error.Message)]);
        }

        var streams = new InvocationConfiguration
        {
            Output = terminal.Output,
            Error = terminal.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = stopTimeout,
        };
        try
        {
            return await parsed.InvokeAsync(streams, cancellationToken);
        }
        catch (UsageException error)
        {
            return await RefuseAsync(terminal, [error.Message]);
        }
    }

    private static async Task<int> RefuseAsync(Terminal terminal, IReadOnlyList<string> messages)
    {
        foreach (string message in messages)
        {
            await terminal.Error.WriteLineAsync(message);
        }

        await terminal.Error.WriteLineAsync("Nothing was started. --help lists the verbs and their options.");
        return ExitCode.WrongUsage;
    }
}
