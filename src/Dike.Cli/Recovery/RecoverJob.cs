using System.Text.Json;
using Dike.Node.Recovery;

namespace Dike.Cli.Recovery;

/// <summary>Does what <c>recover</c> was asked for: the node's own code looks, decides and writes, this reports.</summary>
/// <param name="terminal">The streams.</param>
/// <param name="options">What was asked for.</param>
internal sealed class RecoverJob(Terminal terminal, RecoverOptions options)
{
    /// <summary>Looks, or recovers, and reports.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    /// <exception cref="UsageException">There is nothing to recover.</exception>
    public async Task<int> RunAsync()
    {
        RecoveryReport report;
        try
        {
            report = options.IsApplied
                ? await MajorityRecovery.ApplyAsync(options.Directory, options.BeginsLostAnew)
                : MajorityRecovery.Look(options.Directory, options.BeginsLostAnew);
        }
        catch (DikeConfigurationException error)
        {
            throw new UsageException(error.Message, error);
        }
        catch (UnauthorizedAccessException error)
        {
            throw new UsageException($"'{options.Directory}' cannot be used: {error.Message} Run this as the user of the node.", error);
        }
        catch (DikeStorageException error)
        {
            await terminal.Error.WriteLineAsync(error.Message);
            return ExitCode.Failed;
        }

        if (options.Json)
        {
            await terminal.Output.WriteLineAsync(JsonSerializer.Serialize(report, ReportJson.Readable.RecoveryReport));
        }
        else
        {
            RecoverText.Write(terminal, options, report);
        }

        return ExitCode.Done;
    }
}
