using System.Text.Json;
using Dike.Node.Identity;
using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Cli.Log;

/// <summary>Does what <c>log</c> was asked for: opens the directory without changing it, surveys it, reports.</summary>
/// <param name="terminal">The streams.</param>
/// <param name="options">What was asked for.</param>
internal sealed class LogJob(Terminal terminal, LogOptions options)
{
    /// <summary>Reads and reports.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    /// <exception cref="UsageException">It is no data directory, it cannot be read, or a node uses it while a verdict is asked for.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        if (!Directory.Exists(options.Directory))
        {
            throw new UsageException($"'{options.Directory}' is no directory. Give the data directory of a node.");
        }

        DirectorySurvey survey;
        try
        {
            // Off this thread, so that Ctrl+C is heard.
            survey = await Task.Run(() => LogProgress.Show(terminal, (onTotal, onRead) => Survey(onTotal, onRead, cancellationToken)), CancellationToken.None);
        }
        catch (UnauthorizedAccessException error)
        {
            throw new UsageException($"'{options.Directory}' cannot be read: {error.Message} Run this as the user of the node.", error);
        }
        catch (OperationCanceledException)
        {
            await terminal.Error.WriteLineAsync("Interrupted: not everything was read, so nothing is said.");
            return ExitCode.Failed;
        }

        if (options.Json)
        {
            await terminal.Output.WriteLineAsync(JsonSerializer.Serialize(survey, ReportJson.Readable.DirectorySurvey));
        }
        else
        {
            LogText.Write(terminal, options, survey);
        }

        return survey.IsClean ? ExitCode.Done : ExitCode.Failed;
    }

    private DirectorySurvey Survey(Action<long> onTotal, Action<int> onRead, CancellationToken cancellationToken)
    {
        var files = new ReadOnlyFileSystem(read =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            onRead(read);
        });
        using DataDirectory directory = DataDirectory.OpenToRead(options.Directory, files, keepsOut: options.IsVerdict, out bool isInUse);
        if (isInUse && options.IsVerdict)
        {
            throw new UsageException(
                $"'{options.Directory}' is in use by a running node, and what is half written looks damaged. Stop the node, or copy the directory while it is stopped (or with a snapshot of the volume) and verify the copy.");
        }

        DirectorySurvey survey = NodeSurvey.Run(
            directory,
            new SurveyOptions { Group = options.Group, Segment = options.Segment, MaxListed = options.Rows, ReadsSnapshots = options.IsVerdict, OnTotal = onTotal });
        return survey is { Documents.IsEmpty: true, Segments.IsEmpty: true, IsClean: true }
            ? throw new UsageException($"'{options.Directory}' is no data directory of a node: it has neither documents nor a journal.")
            : survey with { IsInUse = isInUse };
    }
}
