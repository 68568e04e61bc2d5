using System.Collections.Immutable;
using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Globalization;
using Dike.Cli;
using Dike.Cli.Commands;
using Dike.Settings;
using Dike.Testing.Measures;
using Dike.Testing.Simulation;
using Dike.Testing.Swarm;

namespace Dike.Testing.Tool;

/// <summary>
/// Runs seeds of the simulation, or one plan, and reports what came of them. This file is the options, their ranges and their help; the work is
/// <see cref="SimulateJob"/>.
/// </summary>
internal sealed class SimulateCommand
{
    private const int MaxParallel = 1_024;

    private const int DefaultShrinkRuns = 300;

    private readonly Option<long> _from = new("--from")
    {
        HelpName = "N",
        Description = "The first seed.",
        DefaultValueFactory = _ => 1,
    };

    private readonly Option<int> _seeds = new("--seeds") { HelpName = "COUNT", Description = "How many seeds.", DefaultValueFactory = _ => 100 };

    private readonly Option<int?> _nodes = new("--nodes") { HelpName = "1-7", Description = "The size of every cluster. [default: each seed draws]" };

    private readonly Option<string> _profile = new("--profile")
    {
        HelpName = "NAME",
        Description = $"Which mixes of faults seeds draw from: {string.Join(", ", ProfileNames.All)}.",
        DefaultValueFactory = _ => ProfileNames.Of(PlanProfile.Default),
    };

    private readonly Option<string> _without = new("--without") { HelpName = "KIND,...", Description = "Kinds of faults that no seed gets." };

    private readonly Option<string> _plan = new("--plan") { HelpName = "LINE", Description = "Runs the plan of this line, as a failing seed prints it, and nothing else." };

    private readonly Option<string> _trace = new("--trace")
    {
        HelpName = "FILE",
        Description = "Where the readable trace of the first failing seed goes, or that of a single run however it ends. [default: dike-simulate-SEED.trace here, if one fails]",
    };

    private readonly Option<bool> _shrink = new("--shrink") { Description = "Looks for a smaller plan that fails like the first failing seed. [default]" };

    private readonly Option<bool> _noShrink = new("--no-shrink") { Description = "Does not." };

    private readonly Option<int> _shrinkRuns = new("--shrink-runs")
    {
        HelpName = "COUNT",
        Description = "How many plans may be run for that.",
        DefaultValueFactory = _ => DefaultShrinkRuns,
    };

    private readonly Option<bool> _keepGoing = new("--keep-going") { Description = "Runs the seeds after the first failure, too." };

    private readonly Option<bool> _figures = new("--figures")
    {
        Description = "Runs no seeds: measures recovery, leader changes, heap growth, idle cost and what it costs when nodes meet again on directed runs. Takes minutes; a missed goal gives exit code 1.",
    };

    private readonly Option<int> _parallel = new("--parallel")
    {
        HelpName = "COUNT",
        Description = "How many seeds run at the same time. The outcome does not depend on it.",
        DefaultValueFactory = _ => Environment.ProcessorCount,
    };

    private readonly Option<bool> _json = new("--json") { Description = "Writes the report as one JSON document." };

    private readonly Terminal _terminal;

    private readonly Command _command;

    /// <summary>The command line.</summary>
    /// <param name="terminal">The streams.</param>
    /// <param name="runner">Runs a plan.</param>
    /// <param name="measure">Takes the measures of <c>--figures</c>; tells every part that begins.</param>
    /// <param name="directory">Where traces go that were not given a place.</param>
    public SimulateCommand(Terminal terminal, PlanRunner runner, Func<MeasureOptions, Action<string>, Measured> measure, string directory)
    {
        _terminal = terminal;
        _command = new Command(
            "Dike.Simulator",
            "Runs whole clusters with their clients under virtual time, each seed with its own faults. "
            + "Exits with 1 if a seed failed, too few counted, a rare branch was missed, or it was interrupted.")
        {
            new HelpOption(),
            _seeds, _from, _nodes, _profile, _without, _plan, _trace, _shrink, _noShrink, _shrinkRuns, _keepGoing, _figures, _parallel, _json,
            SimulateWorkloadCommand.Membership(terminal),
            SimulateWorkloadCommand.Backup(terminal),
            SimulateWorkloadCommand.Idempotency(terminal),
            SimulateWorkloadCommand.Sessions(terminal),
            SimulateWorkloadCommand.Erasure(terminal),
            SimulateWorkloadCommand.Deploy(terminal),
            SimulateWorkloadCommand.Outbox(terminal),
            SimulateWorkloadCommand.Workflows(terminal),
            SimulateWorkloadCommand.Feeds(terminal),
            SimulateWorkloadCommand.Indexes(terminal),
            SimulateWorkloadCommand.Sizes(terminal),
            SimulateWorkloadCommand.Unique(terminal),
            SimulateWorkloadCommand.Transactions(terminal),
            SimulateWorkloadCommand.Procedures(terminal),
            SimulateWorkloadCommand.Time(terminal),
            SimulateWorkloadCommand.Crashes(terminal),
            SimulateWorkloadCommand.Growth(terminal),
        };
        OptionNumbers.Require(_from, long.MinValue, long.MaxValue);
        OptionNumbers.Require(_seeds, 1, int.MaxValue);
        OptionNumbers.Require(_shrinkRuns, 1, int.MaxValue);
        OptionNumbers.Require(_parallel, 1, MaxParallel);
        _nodes.Validators.Add(RequireSize);
        _profile.Validators.Add(result => RequireParsable(result, text => [text], ParseProfile));
        _plan.Validators.Add(result => RequireParsable(result, text => [text], ParsePlan));
        _without.Validators.Add(result => RequireParsable(result, SettingText.SplitList, ParseKind));

        // An error from a validator of the command would hide those of its options.
        _shrink.Validators.Add(RequireOneShrinkChoice);
        _plan.Validators.Add(RequirePlanAlone);
        _figures.Validators.Add(RequireFiguresAlone);
        _command.SetAction((parsed, cancellationToken) => parsed.GetValue(_figures)
            ? new MeasureJob(terminal, measure, new MeasureOptions { Parallel = parsed.GetValue(_parallel) }, parsed.GetValue(_json)).RunAsync()
            : new SimulateJob(terminal, runner, directory, OptionsOf(parsed)).RunAsync(cancellationToken));
    }

    /// <summary>Runs the program, and returns one of <see cref="ExitCode"/>.</summary>
    public Task<int> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken = default) =>
        CommandLine.InvokeAsync(_terminal, _command.Parse(arguments), CommandLine.StopTimeout, cancellationToken);

    private static void RequireSize(OptionResult result)
    {
        if (OptionNumbers.TextOf(result) is { } text && !(OptionNumbers.TryRead(text, out long value) && value is >= 1 and <= PlanRules.MaxSize))
        {
            result.AddError($"--nodes {text}: expected 1 to {PlanRules.MaxSize}.");
        }
    }

    // Parsed here as well as for the run, so that all wrong options are reported together.
    private static void RequireParsable<T>(OptionResult result, Func<string, string[]> split, Func<string, T> parse)
    {
        foreach (string item in result.Tokens.SelectMany(token => split(token.Value)))
        {
            try
            {
                _ = parse(item);
            }
            catch (UsageException error)
            {
                result.AddError(error.Message);
            }
        }
    }

    private void RequireOneShrinkChoice(OptionResult result)
    {
        if (IsGiven(result, _shrink) && IsGiven(result, _noShrink))
        {
            result.AddError("--shrink and --no-shrink exclude each other: choose one.");
        }
    }

    private void RequirePlanAlone(OptionResult result)
    {
        foreach (Option option in new Option[] { _from, _seeds, _nodes, _profile, _without, _keepGoing }.Where(option => IsGiven(result, _plan) && IsGiven(result, option)))
        {
            result.AddError($"--plan says everything about its one run: leave {option.Name} out.");
        }
    }

    private void RequireFiguresAlone(OptionResult result)
    {
        foreach (Option option in new Option[] { _from, _seeds, _nodes, _profile, _without, _plan, _trace, _shrink, _noShrink, _shrinkRuns, _keepGoing }
            .Where(option => IsGiven(result, _figures) && IsGiven(result, option)))
        {
            result.AddError($"--figures measures directed runs and no seeds: leave {option.Name} out.");
        }
    }

    private static bool IsGiven(OptionResult result, Option option) => result.GetResult(option) is { Implicit: false };

    private SimulateOptions OptionsOf(ParseResult parsed)
    {
        FaultPlan? plan = parsed.GetValue(_plan) is { } line ? ParsePlan(line) : null;
        long from = plan?.Seed ?? parsed.GetValue(_from);
        int seeds = plan is null ? parsed.GetValue(_seeds) : 1;
        if (from > long.MaxValue - seeds)
        {
            throw new UsageException(string.Create(CultureInfo.InvariantCulture, $"--from {from}: there are no {seeds} seeds from there on; begin lower."));
        }

        return new SimulateOptions
        {
            From = from,
            Seeds = seeds,
            Parallel = parsed.GetValue(_parallel),
            KeepGoing = parsed.GetValue(_keepGoing),
            Profile = ParseProfile(parsed.GetValue(_profile)!),
            Nodes = parsed.GetValue(_nodes),
            Without = ParseKinds(parsed.GetValue(_without)),
            Plan = plan,
            Trace = parsed.GetValue(_trace),
            Shrink = !parsed.GetValue(_noShrink),
            ShrinkRuns = parsed.GetValue(_shrinkRuns),
            Json = parsed.GetValue(_json),
        };
    }

    private static FaultPlan ParsePlan(string line)
    {
        try
        {
            return PlanText.Parse(line);
        }
        catch (PlanFormatException error)
        {
            throw new UsageException($"--plan: {error.Message}", error);
        }
    }

    private static PlanProfile ParseProfile(string name) =>
        ProfileNames.TryParse(name, out PlanProfile profile)
            ? profile
            : throw new UsageException($"--profile {name}: expected one of {string.Join(", ", ProfileNames.All)}.");

    private static ImmutableSortedSet<FaultKind> ParseKinds(string? names) =>
        names is null ? [] : [.. SettingText.SplitList(names).Select(ParseKind)];

    private static FaultKind ParseKind(string name) =>
        FaultKindNames.TryParse(name, out FaultKind kind)
            ? kind
            : throw new UsageException($"--without {name}: expected kinds of {string.Join(", ", FaultKindNames.All)}.");
}
