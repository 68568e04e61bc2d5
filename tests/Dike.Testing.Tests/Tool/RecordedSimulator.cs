using System.Globalization;
using Dike.Cli;
using Dike.Testing.Measures;
using Dike.Testing.Simulation;
using Dike.Testing.Swarm;
using Dike.Testing.Tests.Swarm;
using Dike.Testing.Tool;

namespace Dike.Testing.Tests.Tool;

/// <summary>The simulator's program in this process: its streams are strings, and a run is a function of its plan.</summary>
internal sealed class RecordedSimulator : IDisposable
{
    private readonly StringWriter _output = new(CultureInfo.InvariantCulture) { NewLine = "\n" };
    private readonly StringWriter _error = new(CultureInfo.InvariantCulture) { NewLine = "\n" };
    private readonly PlanRunner _runner;

    public RecordedSimulator(Func<FaultPlan, string?> failureOf)
        : this((plan, trace) =>
        {
            trace?.Invoke($"begins with {plan.Faults.Length} faults");
            trace?.Invoke("ends");
            return FakeRuns.Clean(plan) with { Failure = failureOf(plan) };
        })
    {
    }

    public RecordedSimulator(PlanRunner runner)
    {
        _runner = runner;
        Directory = System.IO.Directory.CreateTempSubdirectory("dike-simulator-").FullName;
    }

    public string Directory { get; }

    /// <summary>What <c>--figures</c> gives.</summary>
    public Func<MeasureOptions, Action<string>, Measured> Measure { get; init; } =
        static (_, _) => throw new MeasurementFailedException("nothing was to be measured");

    public string Output => _output.ToString().Replace(Environment.NewLine, "\n", StringComparison.Ordinal);

    public string Error => _error.ToString();

    public Task<int> RunAsync(params string[] arguments) => RunAsync(TestContext.Current.CancellationToken, arguments);

    public Task<int> RunAsync(CancellationToken interrupted, params string[] arguments)
    {
        var terminal = new Terminal(_output, _error, isOutputSeen: false, isErrorSeen: false);
        return new SimulateCommand(terminal, _runner, Measure, Directory).RunAsync(arguments, interrupted);
    }

    public string PathOf(string file) => Path.Combine(Directory, file);

    public void Dispose()
    {
        System.IO.Directory.Delete(Directory, recursive: true);
        _output.Dispose();
        _error.Dispose();
    }
}
