using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Cli.Contracts;

/// <summary>What nodes will do when one build of a machine is deployed over another: nothing, hand over, migrate or refuse.</summary>
internal sealed class DeployForecast(BuiltMachine older, BuiltMachine newer)
{
    private readonly BuildComparison _builds = new(older.Schema, newer.Schema);

    /// <summary>Each starts with the condition under which nodes refuse.</summary>
    public string[] Refusals => field ??=
    [
        .. _builds.Lapses.Select(lapse => $"refuse: {lapse}"),
        .. ValueConverter.OfState(older.Schema, newer.Schema).Obstacles.Select(obstacle => $"refuse, if the state has such data: {obstacle}"),
        .. _builds.Conflicts.Select(conflict => $"refuse, unless all nodes stop first: {conflict}"),
        .. Commands.SelectMany(ObstaclesOf).Except(_builds.Conflicts).Select(obstacle => $"refuse, if such a call or event is stored: {obstacle}"),
    ];

    private IEnumerable<string> Commands => older.Schema.Sheet.Commands.Select(line => line.Name);

    public IEnumerable<string> Lines => [.. Refusals.Length > 0 ? Refusals : [Action], .. _builds.Guesses.Select(guess => $"warn: {guess}")];

    private string Action =>
        ValueConverter.ForState(older.Schema, newer.Schema) is not null || Commands.Any(Converts)
            ? "migrate: the old build hands its state over, and the new one converts it by name after checking the stored values"
        : newer.Unguarded(older) is not [] ? "hand over: the old build gives its state to the new one, while each partition's commands pause"
        : "nothing: the new build takes over without a pause";

    /// <summary>For a machine that the newer build lacks, while it has a new one.</summary>
    public static string OfLost(string machine) => "refuse a ring for any new machine, if this one has data: "
        + $"For a rename, keep the wire name with [StateMachine(\"{machine}\")]. Otherwise run 'dike rings delete {machine}'.";

    private bool Converts(string method) => ValueConverter.ForArguments(older.Schema, newer.Schema, method) is not null
        || ValueConverter.ForResult(older.Schema, newer.Schema, method) is not null;

    private IEnumerable<string> ObstaclesOf(string method) =>
        newer.Schema.Sheet.Commands.Any(line => line.Name == method) ? ValueConverter.OfArguments(older.Schema, newer.Schema, method).Obstacles
        : newer.Schema.Drops(method) || newer.Schema.Notes(SchemaNote.Removed).Contains(method) ? []
        : SchemaNote.IsEvent(method) ? [$"This build does not declare {method}. To delete those events, add \"{method}\" to Removed."]
        : [$"This build lacks {method}. {newer.Schema.AdviceOnMissing(method)}"];
}
