using System.CommandLine;
using Dike.Cli.Security;
using Dike.Security;
using Dike.Settings;

namespace Dike.Cli.Commands;

/// <summary><c>certs</c>: certificates from a trial CA, or from the cluster's secret.</summary>
/// <param name="terminal">The streams.</param>
internal sealed class CertsCommand(Terminal terminal) : ICliVerb
{
    public Command Command { get; } = Make(terminal);

    private static Command Make(Terminal terminal)
    {
        var directory = new Argument<string>("DIRECTORY") { Description = "Where the files go. A CA that is already there is used again." };
        var nodes = new Option<string[]>("--nodes") { HelpName = "NAME,...", Description = "Nodes, each named as in its Dike:Node:Name." };
        var admins = new Option<string[]>("--admins") { HelpName = "NAME,...", Description = "Callers with the admin role." };
        var clients = new Option<string[]>("--clients") { HelpName = "NAME,...", Description = "Callers with the client role." };
        var readers = new Option<string[]>("--readers") { HelpName = "NAME,...", Description = "Callers that may read all, and change nothing." };
        var days = new Option<int>("--days") { HelpName = "COUNT", Description = "How long they are valid.", DefaultValueFactory = _ => 365 };
        var fromSecret = new Option<bool>("--from-secret") { Description = "Uses the CA that the cluster's secret gives, and writes no ca.key." };
        OptionNumbers.Require(days, 1, CertsJob.AuthorityDays);
        var command = new Command(
            "certs", "Creates certificates, with the directory's CA, a new one for ten years, or the cluster's secret. Never overwrites a file.")
        {
            directory, nodes, admins, clients, readers, days, fromSecret, SecretSource.FileOption(),
        };
        command.SetAction(parsed =>
        {
            ClusterSecret? secret = parsed.GetValue(fromSecret) || parsed.GetValue<string>(SecretSource.Flag) is not null ? ReadSecret(parsed) : null;
            return new CertsJob(terminal, parsed.GetRequiredValue(directory), parsed.GetValue(days), secret).Run(
            [
                .. Holders(nodes, DikeRole.Node), .. Holders(admins, DikeRole.Admin), .. Holders(clients, DikeRole.Client),
                .. Holders(readers, DikeRole.Reader),
            ]);

            IEnumerable<(string, DikeRole)> Holders(Option<string[]> names, DikeRole role) =>
                (parsed.GetValue(names) ?? []).SelectMany(SettingText.SplitList).Select(name => (name, role));
        });
        return command;
    }

    private static ClusterSecret ReadSecret(ParseResult parsed) => new(
        SecretSource.Read(parsed, Environment.GetEnvironmentVariable)
        ?? throw new UsageException($"--from-secret needs the cluster's secret: set DIKE_SECRET, or give {SecretSource.Flag}."));
}
