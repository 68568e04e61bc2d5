using Dike.Cli;
using Dike.Cli.Sql;
using Dike.Sql.Engine;
using Dike.Sql.Tables;
using Dike.Sql.Tool;

namespace Dike.Sql.Tests;

/// <summary>Answers many statements from one backup, as the prompt does, in JSON lines.</summary>
internal sealed class OpenSession : IAsyncDisposable
{
    private readonly StringWriter _output = new() { NewLine = "\n" };
    private readonly StringWriter _error = new() { NewLine = "\n" };
    private readonly PrivateFolder _folder = new();
    private readonly Database _database;
    private BackupSource _source = null!;
    private Session _session = null!;

    private OpenSession() => _database = new Database(_folder.Path, 512 << 20);

    public static async Task<OpenSession> OfAsync(string backup)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        var open = new OpenSession();
        var terminal = new Terminal(open._output, open._error, isOutputSeen: false, isErrorSeen: false);
        var options = new SqlOptions(null, SqlFormat.JsonLines, open._database.MemoryBytes);
        open._source = await BackupSource.OpenAsync(terminal, backup, options, open._folder, token);
        var tables = new TableSet(open._database, await open._source.ReadCatalogAsync(token));
        open._session = new Session(terminal, options, open._database, open._folder, open._source, tables);
        await open._session.CopyAllAsync(token);
        return open;
    }

    public async Task<ToolRun> AskAsync(string statement)
    {
        _output.GetStringBuilder().Clear();
        _error.GetStringBuilder().Clear();
        bool isDone = await _session.TryAnswerAsync(statement, TestContext.Current.CancellationToken);
        return new ToolRun(isDone ? ExitCode.Done : ExitCode.Failed, _output.ToString(), _error.ToString());
    }

    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        _database.Dispose();
        _folder.Dispose();
        await _output.DisposeAsync();
        await _error.DisposeAsync();
    }
}
