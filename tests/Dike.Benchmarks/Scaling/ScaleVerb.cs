using System.CommandLine;
using Dike.Benchmarks.Control;
using Dike.Benchmarks.Figures;

namespace Dike.Benchmarks.Scaling;

/// <summary>The verb that adds and removes node processes under load.</summary>
internal static class ScaleVerb
{
    public static Command Make()
    {
        var scenario = new Argument<string>("scenario")
        {
            Description = "join: measures joins and restarts. turnover: 3 to 7 to 3 nodes, with kills. join-restart: both at once.",
        };
        scenario.AcceptOnlyFromAmong("join", "turnover", "join-restart");
        Option<int> partitions = CommandLine.Number("--partitions", "The partitions of the ring", 8, 256, normal: 24);
        Option<int> callers = CommandLine.Number("--callers", "How many callers at once", 1, 1024, normal: 50);
        Option<double> seconds = CommandLine.Number("--seconds", "For join: how long throughput is measured before and after", 0.1, 30, normal: 4);
        Option<int> runs = CommandLine.Number("--runs", "For join: how many runs, after one that is not counted", 1, 10, normal: 3);
        Option<bool> json = new("--json") { Description = "The figures as one JSON document." };
        var command = new Command("scale", "Adds and removes node processes under load, and checks every answer and every replica.")
        {
            scenario, partitions, callers, seconds, runs, json,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var options = new ScaleOptions(
                parsed.GetValue(scenario)!, parsed.GetValue(partitions), parsed.GetValue(callers), parsed.GetValue(seconds), parsed.GetValue(runs));
            return RunAsync(options, Report.Make(options, DocumentJson.Default.ScaleOptions, parsed.GetValue(json)), cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(ScaleOptions options, Report report, CancellationToken cancellationToken)
    {
        // A killed process would leave the runtime's debugger pipes in the temporary directory.
        Environment.SetEnvironmentVariable("DOTNET_EnableDiagnostics", "0");
        DirectoryInfo directory = Directory.CreateTempSubdirectory("dike-scale-");
        try
        {
            await using var processes = new ProcessSet(TimeSpan.FromMinutes(5 * (1 + options.Runs)));
            var nodes = new NodeProcesses(processes, directory.FullName, cancellationToken);
            await nodes.StartAsync(NodeProcesses.Founders);

            // Measurements use the default timeout. The other scenarios can take a quorum away for as long as a process needs to start.
            DikeClientOptions settings = options.Scenario == "join" ? new() : new() { Timeout = TimeSpan.FromSeconds(30) };
            await using DikeClient client = await DikeClient.ConnectAsync(nodes.Seeds, settings, cancellationToken);
            await new ScaleRun(options, report, nodes, client, cancellationToken).RunAsync();
        }
        finally
        {
            directory.Delete(recursive: true);
        }

        report.Close();
        return ExitCode.Done;
    }
}
