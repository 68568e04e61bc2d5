using Dike.Cli.Commands;

namespace Dike.Cli;

/// <summary>The verbs of the tool. Each also has a place in <see cref="Help.HelpText"/>.</summary>
internal static class Verbs
{
    /// <summary>All but those of <see cref="ClusterCommands"/>, which share their arguments.</summary>
    private static readonly Dictionary<string, Func<Terminal, ICliVerb>> ByName = new()
    {
        ["dev"] = terminal => new DevCommand(terminal),
        ["call"] = terminal => new CallCommand(terminal),
        ["keys"] = terminal => new KeysCommand(terminal),
        ["state"] = terminal => new StateCommand(terminal),
        ["watch"] = terminal => new WatchCommand(terminal),
        ["events"] = terminal => new EventsCommand(terminal),
        ["status"] = terminal => new StatusCommand(terminal),
        ["backup"] = terminal => new BackupCommand(terminal),
        ["outbox"] = terminal => new OutboxCommand(terminal),
        ["consumers"] = terminal => new ConsumersCommand(terminal),
        ["transactions"] = terminal => new TransactionsCommand(terminal),
        ["workflows"] = terminal => new WorkflowsCommand(terminal),
        ["purge"] = terminal => new PurgeCommand(terminal),
        ["import"] = terminal => new ImportCommand(terminal),
        ["export"] = terminal => new ExportCommand(terminal),
        ["sql"] = terminal => new SqlCommand(terminal),
        ["contract"] = terminal => new ContractCommand(terminal),
        ["certs"] = terminal => new CertsCommand(terminal),
        ["log"] = terminal => new LogCommand(terminal),
        ["skip"] = terminal => new SkipCommand(terminal),
        ["retry"] = terminal => new RetryCommand(terminal),
        ["go-on"] = terminal => new GoOnCommand(terminal),
        ["recover"] = terminal => new RecoverCommand(terminal),
    };

    public static ICliVerb[] All(Terminal terminal) => [.. ByName.Values.Select(make => make(terminal)), .. new ClusterCommands(terminal).Verbs];

    /// <summary>The verbs that a command line needs. To build the others would delay each run.</summary>
    public static ICliVerb[] For(Terminal terminal, string[] arguments) => arguments switch
    {
        ["--version"] => [],
        [string name, ..] when ByName.TryGetValue(name, out Func<Terminal, ICliVerb>? make) => [make(terminal)],
        _ => All(terminal),
    };
}
