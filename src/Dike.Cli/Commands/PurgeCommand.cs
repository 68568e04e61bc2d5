using System.CommandLine;

namespace Dike.Cli.Commands;

/// <summary><c>purge</c>: removes erased data from the files of all nodes.</summary>
internal sealed class PurgeCommand(Terminal terminal) : ICliVerb, IProgress<string>
{
    private const int TimeoutSeconds = 30;

    public Command Command => field ??= Make();

    public void Report(string value) => terminal.Error.WriteLine($"Waiting. {PlainText.Escape(value)}");

    private Command Make()
    {
        var minutes = new Option<int>("--max-minutes") { HelpName = "COUNT", Description = "When it gives up.", DefaultValueFactory = _ => 60 };
        OptionNumbers.Require(minutes, 1, int.MaxValue);
        var command = new Command("purge", "Removes erased data, and damaged files that were set aside, from all nodes.")
        {
            minutes,
        };
        return command.Connected(terminal, TimeoutSeconds, async (parsed, client, token) =>
        {
            await client.Admin.PurgeAsync(TimeSpan.FromMinutes(parsed.GetValue(minutes)), this, token);
            await terminal.Output.WriteLineAsync("No node's files hold what was erased before this purge. Backups and consumers' copies still do.");
            return ExitCode.Done;
        });
    }
}
