using System.CommandLine;
using System.Net.Sockets;
using Dike;
using Dike.Benchmarks;

ParseResult parsed = CommandLine.Make().Parse(args);
if (parsed.Errors.Count > 0)
{
    foreach (var error in parsed.Errors)
    {
        await Console.Error.WriteLineAsync(error.Message);
    }

    await Console.Error.WriteLineAsync("Nothing was started. --help lists the verbs, and behind a verb its options.");
    return ExitCode.WrongUsage;
}

RingSize.Apply(parsed);
var invocation = new InvocationConfiguration
{
    EnableDefaultExceptionHandler = false,

    // Ctrl+C lets a benchmark end its processes and delete their data. The processes themselves have nothing to put in order: they end at once.
    ProcessTerminationTimeout = parsed.CommandResult.Command.Hidden ? null : TimeSpan.FromSeconds(30),
};
try
{
    return await parsed.InvokeAsync(invocation);
}
catch (OperationCanceledException)
{
    await Console.Error.WriteLineAsync("Interrupted.");
    return ExitCode.Failed;
}
catch (Exception error) when (error is BenchmarkException or DikeException or IOException or SocketException or UnauthorizedAccessException)
{
    await Console.Error.WriteLineAsync(error.Message);
    return ExitCode.Failed;
}
