using System.Globalization;
using Dike.Cli.Commands;

namespace Dike.Cli.Tests;

/// <summary>The program in this process: its streams are strings, and it has a directory of its own.</summary>
internal sealed class RecordedCommandLine : IDisposable
{
    private readonly StringWriter _output = new(CultureInfo.InvariantCulture) { NewLine = "\n" };
    private readonly StringWriter _error = new(CultureInfo.InvariantCulture) { NewLine = "\n" };

    public string Directory { get; } = System.IO.Directory.CreateTempSubdirectory("dike-cli-").FullName;

    /// <summary>What a person at the terminal types. Null if there is none.</summary>
    public TextReader? Answers { get; init; }

    public string Output => _output.ToString().Replace(Environment.NewLine, "\n", StringComparison.Ordinal);

    public string Error => _error.ToString();

    public Task<int> RunAsync(params string[] arguments) => RunAsync(TestContext.Current.CancellationToken, arguments);

    public Task<int> RunAsync(CancellationToken interrupted, params string[] arguments)
    {
        var terminal = new Terminal(_output, _error, isOutputSeen: false, isErrorSeen: false) { Answers = Answers };
        ICliVerb[] verbs =
        [
            new PurgeCommand(terminal), new BackupCommand(terminal),
            new LogCommand(terminal), new SkipCommand(terminal), new RetryCommand(terminal), new GoOnCommand(terminal),
            new StatusCommand(terminal), new RecoverCommand(terminal), new ContractCommand(terminal), new CertsCommand(terminal),
            new OutboxCommand(terminal), new ConsumersCommand(terminal), new WatchCommand(terminal), new EventsCommand(terminal),
            new KeysCommand(terminal), new StateCommand(terminal), new WorkflowsCommand(terminal),
            new ImportCommand(terminal), new ExportCommand(terminal), new CallCommand(terminal),
        ];
        return new CommandLine(terminal, verbs).RunAsync(arguments, interrupted);
    }

    public string PathOf(string file) => Path.Combine(Directory, file);

    public void Dispose()
    {
        System.IO.Directory.Delete(Directory, recursive: true);
        _output.Dispose();
        _error.Dispose();
    }
}
