using System.CommandLine;
using Dike.Planted;

const int Missed = 1;
const int Unfit = 2;

Option<string[]> only = new("--only")
{
    Description = "Runs the canary and the bugs whose ids begin like this.",
    AllowMultipleArgumentsPerToken = true,
};
Option<int?> sample = new("--sample") { Description = "Runs this many bugs: the canary, and others that change with the commit." };
Option<bool> buildOnly = new("--build-only") { Description = "Builds the copy for the chosen bugs, and runs nothing." };
Option<int> limit = new("--limit") { Description = "How many seconds one check may run.", DefaultValueFactory = _ => 600 };
var command = new RootCommand("Plants bugs into a copy of Dike, and runs the check that must catch each.") { only, sample, buildOnly, limit };
command.SetAction(async (options, cancellationToken) =>
{
    var run = new PlantedRun(
        options.GetValue(only) ?? [], options.GetValue(sample), options.GetValue(buildOnly), TimeSpan.FromSeconds(options.GetValue(limit)));
    if (run.Sample < 1 || run.Limit <= TimeSpan.Zero)
    {
        return Refuse("--sample and --limit take a whole number from 1.");
    }

    if (run is { Sample: not null, Only.Count: > 0 })
    {
        return Refuse("--sample and --only exclude each other: choose one.");
    }

    try
    {
        return await run.RunAsync(Environment.CurrentDirectory, cancellationToken) ? 0 : Missed;
    }
    catch (CatalogueException error)
    {
        return Refuse(error.Message);
    }
});

ParseResult parsed = command.Parse(args);
int exitCode = await parsed.InvokeAsync();
return parsed.Errors.Count > 0 ? Unfit : exitCode;

static int Refuse(string message)
{
    Console.Error.WriteLine(message);
    return Unfit;
}
