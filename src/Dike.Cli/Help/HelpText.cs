using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Dike.Cli.Help;

/// <summary><c>--help</c>: one screen for the tool, and for a verb its options and exit codes.</summary>
internal sealed class HelpText : SynchronousCommandLineAction
{
    /// <summary>At most 24 lines of 80 columns.</summary>
    private const string Overview = """
        Usage: dike [command] [options]       dike --version
        'dike COMMAND --help' shows a command's options and exit codes.

        Develop                               Cluster
          dev       Run and deploy locally      status     Show health and problems
          call      Call a command or query     nodes      List, drain or remove nodes
          watch     Follow a query's value      rings      Create, split or delete rings
          events    Follow a ring's events      routes     List partitions and leaders
          contract  Compare two builds          rebalance  Follow or pause replica moves
                                                move       Move a replica
                                                transfer   Change a partition's leader
        Data                                    snapshot   Save snapshots, compact logs
          keys      List or look up keys        certs      Create TLS certificates
          state     Show what a key holds
          sql       Ask a question in SQL     Repair
          import    Load CSV or JSON lines      check      Compare the replicas
          export    Write CSV or JSON lines     log        Examine a data directory
          backup    Back up and restore         reseed     Copy a broken replica again
          purge     Wipe erased data            skip       Reject a crashing command
        Pending work                            retry      Rerun a quarantined command
          workflows     Show, retry, cancel     go-on      Stop waiting for lost members
          outbox        Messages and effects    recover    Rebuild a cluster from a node
          consumers     Event consumers         recover-partition
          transactions  Locks and waits                    The same for one partition
        """;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        TextWriter output = parseResult.InvocationConfiguration.Output;
        Command command = parseResult.CommandResult.Command;
        if (command == parseResult.RootCommandResult.Command)
        {
            output.WriteLine(Overview);
            return ExitCode.Done;
        }

        new HelpAction().Invoke(parseResult);
        output.WriteLine(ExitCodeText.Of(PathOf(command)));
        return ExitCode.Done;
    }

    private static string PathOf(Symbol command) =>
        command.Parents.FirstOrDefault() is { } parent ? $"{PathOf(parent)} {command.Name}".TrimStart() : "";
}
