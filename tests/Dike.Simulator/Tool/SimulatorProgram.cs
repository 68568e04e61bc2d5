using Dike.Cli;
using Dike.Testing.Measures;
using Dike.Testing.Simulation;

namespace Dike.Testing.Tool;

/// <summary>The simulator's entry point.</summary>
internal static class SimulatorProgram
{
    private static Task<int> Main(string[] arguments) =>
        new SimulateCommand(Terminal.OfProcess(), Simulator.Run, MeasureRun.Run, Environment.CurrentDirectory).RunAsync(arguments);
}
