using Dike.Cli;

namespace Dike.EndToEnd.Tests;

/// <summary>The <c>dike</c> tool in this process.</summary>
internal static class Tool
{
    /// <summary>Asserts the exit code, and returns standard output after a success and standard error otherwise.</summary>
    public static async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        (int actual, string output, string error) = await TryAsync(arguments);

        Assert.True(actual == exitCode, $"dike {string.Join(' ', arguments)} exited with {actual}: {output}{error}");
        return exitCode == 0 ? output : error;
    }

    public static async Task<(int ExitCode, string Output, string Error)> TryAsync(params string[] arguments)
    {
        await using StringWriter output = new(), error = new();
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var terminal = new Terminal(output, error, isOutputSeen: false, isErrorSeen: false);
        var program = new CommandLine(terminal, Verbs.All(terminal));

        int exitCode = await program.RunAsync(arguments, deadline.Token);
        return (exitCode, output.ToString().TrimEnd(), error.ToString().TrimEnd());
    }
}
