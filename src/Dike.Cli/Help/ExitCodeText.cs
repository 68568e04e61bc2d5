namespace Dike.Cli.Help;

/// <summary>What each <see cref="ExitCode"/> means for a verb, such as <c>log verify</c>.</summary>
internal static class ExitCodeText
{
    public static string Of(string verb) => $"""
        Exit codes:
          0  {Done(verb)}
          1  {Failed(verb)}
          2  {WrongUsage(verb)}
        """;

    private static string Done(string verb) => verb switch
    {
        "status" => "The cluster is healthy. There may be warnings.",
        "watch" or "events" => "Done, or ended by Ctrl+C.",
        "log verify" => "No damage. A torn last write does not count as damage.",
        "recover" or "recover-partition" or "go-on" => "Done, or the preview was printed.",
        "rings split" => "Done, or the estimate was printed.",
        _ => "Done.",
    };

    private static string Failed(string verb) => verb switch
    {
        "dev" => "The cluster could not be built or started, or all nodes have exited.",
        "call" => "The call was rejected or failed. The message says whether it was applied.",
        "state" => "The key has no state, or it could not be read.",
        "sql" => "A statement failed or was refused, or Dike.Sql is not installed.",
        "import" => "Rows were rejected, or the import did not finish.",
        "status" => "A node is down or full, a group has no leader, or a replica has a problem.",
        "check" => "Replicas differ, or some could not be compared.",
        "snapshot" => "Not every replica has saved a snapshot.",
        "rings split" => "The split was refused or cancelled, needs --yes, or continues after Ctrl+C.",
        "purge" => "The purge is incomplete.",
        "contract diff" => "A change is incompatible. With --deploy: nodes may refuse the deploy.",
        "outbox list" or "consumers list" or "workflows list" or "transactions" => "The list is incomplete.",
        "workflows show" => "The key has no workflow, or it could not be read.",
        "log inspect" or "log verify" => "Damage was found, or the run was interrupted.",
        "recover" => "The data is damaged, or the recovery did not finish: run it again.",
        _ => "Failed, refused or not finished. The output says why.",
    };

    private static string WrongUsage(string verb) => verb switch
    {
        "log inspect" => "Wrong usage, or DIR is not a data directory.",
        "log verify" => "Wrong usage, or DIR is not the data directory of a stopped node.",
        "recover" => "Wrong usage, or DIR has nothing to recover.",
        _ => "Wrong usage. Nothing was started.",
    };
}
