using System.CommandLine;
using Dike.Cli.Security;
using Dike.Settings;

namespace Dike.Cli.Commands;

/// <summary><c>certs</c>: a CA and certificates for a trial.</summary>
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
        var days = new Option<int>("--days") { HelpName = "COUNT", Description = "How long they are valid.", DefaultValueFactory = _ => 365 };
        OptionNumbers.Require(days, 1, CertsJob.AuthorityDays);
        var command = new Command(
            "certs", "Creates certificates for a trial of TLS, with the directory's CA or a new one for ten years. Never overwrites a file.")
        {
            directory, nodes, admins, clients, days,
        };
        command.SetAction(parsed =>
        {
            return new CertsJob(terminal, parsed.GetRequiredValue(directory), parsed.GetValue(days))
                .Run([.. Holders(nodes, DikeRole.Node), .. Holders(admins, DikeRole.Admin), .. Holders(clients, DikeRole.Client)]);

            IEnumerable<(string, DikeRole)> Holders(Option<string[]> names, DikeRole role) =>
                (parsed.GetValue(names) ?? []).SelectMany(SettingText.SplitList).Select(name => (name, role));
        });
        return command;
    }
}
