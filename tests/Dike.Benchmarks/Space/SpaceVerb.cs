using System.CommandLine;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.Space;

/// <summary>The verb that measures the disk that a node uses.</summary>
internal static class SpaceVerb
{
    public static Command Make()
    {
        Option<int> commands = CommandLine.Number("--commands", "How many commands are sent to a few keys", 1, 1_000_000_000, normal: 10_000_000);
        Option<int> keys = CommandLine.Number("--keys", "To how many keys", 1, 1_000_000, normal: 100);
        Option<int> payload = CommandLine.Number("--payload", "The bytes of a command's argument", 1, 1 << 16, normal: 64);
        Option<int> groups = CommandLine.Number("--groups", "How many groups get a few commands each; 0 leaves them out", 0, 100_000, normal: 10_000);
        Option<int> groupCommands = CommandLine.Number("--group-commands", "How many commands each of them gets on average", 1, 10_000, normal: 5);
        Option<int> groupKeys = CommandLine.Number("--group-keys", "To how many keys of each", 1, 10_000, normal: 40);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        var command = new Command("space", "Measures how much disk a node uses after many commands, and with many groups.") { commands, keys, payload, groups, groupCommands, groupKeys, json };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            new SpaceOptions
            {
                Commands = parsed.GetValue(commands),
                Keys = parsed.GetValue(keys),
                Payload = parsed.GetValue(payload),
                Groups = parsed.GetValue(groups),
                GroupCommands = parsed.GetValue(groupCommands),
                GroupKeys = parsed.GetValue(groupKeys),
            },
            parsed.GetValue(json),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(SpaceOptions options, bool isJson, CancellationToken cancellationToken)
    {
        await new SpaceRun(options, Report.Make(options, DocumentJson.Default.SpaceOptions, isJson)).RunAsync(cancellationToken);
        return ExitCode.Done;
    }
}
