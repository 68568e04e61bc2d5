using System.CommandLine;
using Dike.Cli.Backup;
using Dike.Node.Backups;
using Dike.Settings;

namespace Dike.Cli.Commands;

/// <summary><c>backup create</c>, <c>list</c>, <c>verify</c> and <c>restore</c>: their options. The work is <see cref="BackupJob"/>.</summary>
internal sealed class BackupCommand(Terminal terminal) : ICliVerb
{
    private const int TimeoutSeconds = 30;

    public Command Command { get; } = new("backup", "Backs up a running cluster, and restores into a new one.")
    {
        Create(terminal), List(terminal), Verify(terminal),
        new RestoreCommand(terminal, ExistingFile(), NewJson(), TimeoutSeconds).Command,
    };

    private static Option<bool> NewJson() => new("--json") { Description = "Writes what the backup holds as a JSON document." };

    private static Argument<string> NewFile(string description, Func<string, string?> findFault)
    {
        var file = new Argument<string>("LOCATION") { Description = description };
        file.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: string path }] && findFault(path) is { } fault)
            {
                result.AddError($"{SettingText.Quote(path)} {fault}.");
            }
        });
        return file;
    }

    private static Argument<string> ExistingFile() =>
        NewFile("A file or s3://bucket/name.dikebak. A folder or s3://bucket/prefix means its newest backup.", BackupLocation.FindFault);

    private static Command Create(Terminal terminal)
    {
        Argument<string> file = NewFile(
            "A new file or s3://bucket/name.dikebak. In a folder or s3://bucket/prefix, the backup joins the scheduled ones and expires like them.",
            path => path is "" or "-" ? "is not a file name"
                : S3Location.IsUrl(path) || Directory.Exists(path) ? BackupLocation.FindFault(path)
                : Path.Exists(path) ? "exists, and a backup never replaces a file. Choose another name"
                : Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path))) ? null
                : "is in a directory that does not exist");
        var memory = new Option<long?>("--max-node-memory")
        {
            HelpName = "SIZE",
            Description = "How much a node may set aside for keys that change before they are copied. [default: 256MiB]",
            CustomParser = result =>
            {
                if (!SettingText.TryParseSize(result.Tokens[0].Value, out long bytes) || bytes < BackupOptions.MinNodeMemoryBytes)
                {
                    result.AddError($"--max-node-memory {SettingText.Quote(result.Tokens[0].Value)}: expected a size of 4MiB or more.");
                }

                return bytes;
            },
        };
        Option<bool> json = NewJson();
        var rings = new Option<string[]>("--ring")
        {
            HelpName = "NAME",
            Description = "Backs up only this ring, even if others are unavailable. Repeat it for more rings. By default all rings.",
        };
        var yes = new Option<bool>("--yes") { Description = "Confirms that --ring may leave out rings." };
        var command = new Command("create", "Writes the rings' states and timers to a file, while the cluster serves.")
        {
            file, rings, yes, memory, json,
        };
        return command.Connected(terminal, TimeoutSeconds, (parsed, client, token) =>
            new BackupJob(terminal, parsed.GetRequiredValue(file), parsed.GetValue(json))
                .CreateAsync(client, parsed.GetValue(rings) ?? [], parsed.GetValue(yes), parsed.GetValue(memory), token));
    }

    private static Command List(Terminal terminal)
    {
        Argument<string> folder = NewFile(
            "A folder or s3://bucket/prefix.", path => BackupLocation.IsFolder(path) ? null : "is not a folder or s3://bucket/prefix");
        var json = new Option<bool>("--json") { Description = "Writes the list as a JSON document." };
        var command = new Command("list", "Lists the backups in a location, by cluster and oldest first. Needs no cluster.") { folder, json };
        command.SetAction((parsed, token) => ClusterVerb.ReportAsync(
            terminal, () => BackupListJob.RunAsync(terminal, parsed.GetRequiredValue(folder), parsed.GetValue(json), token)));
        return command;
    }

    private static Command Verify(Terminal terminal)
    {
        Argument<string> file = ExistingFile();
        Option<bool> json = NewJson();
        var command = new Command("verify", "Checks that a backup is complete and undamaged, and lists its rings. Needs no cluster.") { file, json };
        command.SetAction((parsed, token) => ClusterVerb.ReportAsync(
            terminal, () => new BackupJob(terminal, parsed.GetRequiredValue(file), parsed.GetValue(json)).VerifyAsync(token)));
        return command;
    }
}
