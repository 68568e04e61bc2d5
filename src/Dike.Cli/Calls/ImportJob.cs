using System.Diagnostics;
using Dike.Cli.Export;
using Dike.Import;
using Spectre.Console;
using static System.FormattableString;

namespace Dike.Cli.Calls;

/// <summary>Runs <see cref="DikeImport"/> on a file, shows its progress, and saves the rejected rows in <paramref name="directory"/>.</summary>
internal sealed class ImportJob(Terminal terminal, string path, string directory) : IProgress<DikeImportResult>
{
    private const string RejectsMark = ".rejects-";

    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(2);

    private readonly Stopwatch _sinceLine = Stopwatch.StartNew();
    private ProgressTask? _bar;

    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(IDikeClient client, DikeImportOptions options, CancellationToken cancellationToken)
    {
        // A spreadsheet may still have the file open.
        await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        await using FileStream rejects = OpenScratch(options.JournalDirectory);
        options = options with { Rejects = rejects, Progress = this, OnFault = options.CheckOnly ? terminal.Error.WriteLine : null };
        options = options with { OnSkip = ReportSkip, OnWarning = warning => terminal.Error.WriteLine($"Warning: {PlainText.Escape(warning)}") };
        try
        {
            if (options.CheckOnly)
            {
                await terminal.Output.WriteLineAsync(Invariant($"Rows: {(await ImportAsync()).Rows:N0}. No faults. Nothing was sent."));
                return ExitCode.Done;
            }

            return await ReportAsync(await (terminal.IsErrorSeen ? WithBarAsync(ImportAsync) : ImportAsync()), rejects);
        }
        catch (InvalidDataException error)
        {
            await terminal.Error.WriteLineAsync(error.Message);
        }
        catch (DikeException error) when (error is not DikeConfigurationException)
        {
            string role = error is DikeAccessDeniedException ? " Use a role that may send its commands." : "";
            await terminal.Error.WriteLineAsync($"{PlainText.Escape(error.Message)}\nThe import is unfinished. Run the same command again.{role}");
        }

        return ExitCode.Failed;

        Task<DikeImportResult> ImportAsync() => DikeImport.RunAsync(client, file, options, cancellationToken);
    }

    public void Report(DikeImportResult value)
    {
        long done = value.Applied + value.Rejected;
        string text = Invariant($"{done:N0} of {value.Rows:N0} rows, {value.Rejected:N0} rejected");
        if (_bar is not null)
        {
            _bar.IsIndeterminate(false).MaxValue(value.Rows).Value(done).Description(text);
        }
        else if (_sinceLine.Elapsed >= LineInterval)
        {
            _sinceLine.Restart();
            terminal.Error.WriteLine(text);
        }
    }

    private static FileStream OpenScratch(string journal)
    {
        try
        {
            return RowSpool.Scratch(JournalFolder.Create(journal).FullName);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"The journal cannot be written: {error.Message} Give --journal a directory that lasts.", error);
        }
    }

    private void ReportSkip(string sentence)
    {
        if (_bar is null)
        {
            terminal.Error.WriteLine(sentence);
        }
        else
        {
            // The bar would draw over a line that is written past it.
            terminal.Progress.WriteLine(sentence);
        }
    }

    private Task<DikeImportResult> WithBarAsync(Func<Task<DikeImportResult>> import) => terminal.Progress.Progress().AutoClear(true)
        .Columns(new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn())
        .StartAsync(context =>
        {
            _bar = context.AddTask("Checking").IsIndeterminate();
            return import();
        });

    private async Task<int> ReportAsync(DikeImportResult result, FileStream rejects)
    {
        await terminal.Output.WriteLineAsync(Invariant($"Rows: {result.Rows:N0}. Applied: {result.Applied:N0}. Rejected: {result.Rejected:N0}."));
        if (result.DoneEarlier > 0)
        {
            await terminal.Output.WriteLineAsync(result.DoneEarlier == result.Rows
                ? "An earlier run did all of this, so nothing was sent. To apply the rows once more, give a new --id."
                : Invariant($"Earlier runs did {result.DoneEarlier:N0} of them."));
        }

        if (result.Rejected == 0)
        {
            return ExitCode.Done;
        }

        // A file of this name has the same rows, perhaps with the user's fixes.
        string stem = Path.GetFileNameWithoutExtension(path).Split(RejectsMark)[0];
        string saved = Path.Combine(directory, stem + RejectsMark + result.Name + Path.GetExtension(path));
        if (!File.Exists(saved))
        {
            rejects.Position = 0;
            await NewFile.WriteAsync(saved, rejects.CopyToAsync);
        }

        await terminal.Output.WriteLineAsync($"Fix the rejected rows in this file, and import it with the same options: {saved}");
        return ExitCode.Failed;
    }
}
