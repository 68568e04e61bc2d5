using System.Text.Json;
using Dike.Cli;
using Dike.Testing.Measures;

namespace Dike.Testing.Tool;

/// <summary>Does what <c>simulate --figures</c> was asked for: takes all measures, tells standard error what it is at, and reports. What a cluster did that it must not is told and nothing else is.</summary>
/// <param name="terminal">The streams.</param>
/// <param name="measure">Takes the measures; tells every part that begins.</param>
/// <param name="options">How much is measured.</param>
/// <param name="isJson">Whether the report is one JSON document.</param>
internal sealed class MeasureJob(Terminal terminal, Func<MeasureOptions, Action<string>, Measured> measure, MeasureOptions options, bool isJson)
{
    /// <summary>Measures and reports.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync()
    {
        Measured measured;
        try
        {
            measured = measure(options, part => terminal.Error.WriteLine($"measuring: {part}"));
        }
        catch (MeasurementFailedException failure)
        {
            await terminal.Error.WriteLineAsync($"Nothing was measured: {failure.Message}");
            return ExitCode.Failed;
        }

        if (isJson)
        {
            await terminal.Output.WriteLineAsync(JsonSerializer.Serialize(measured, SimulatorJson.Options));
        }
        else
        {
            MeasureText.Write(terminal, measured);
        }

        return measured.IsMet ? ExitCode.Done : ExitCode.Failed;
    }
}
