using Dike.Backup;
using Dike.Cli;
using Dike.Cli.Export;
using Dike.Cli.Sql;
using Dike.Sql.Engine;
using Dike.Sql.Output;
using Dike.Sql.Statements;
using Dike.Sql.Tables;

namespace Dike.Sql.Tool;

/// <summary>Answers statements from one copy. That is of all rings after <see cref="CopyAllAsync"/>, and otherwise serves one statement.</summary>
internal sealed class Session
{
    private readonly Terminal _terminal;
    private readonly SqlOptions _options;
    private readonly Database _database;
    private readonly PrivateFolder _folder;
    private readonly ISource _source;
    private readonly TableSet _tables;
    private Copy? _copy;

    public Session(Terminal terminal, SqlOptions options, Database database, PrivateFolder folder, ISource source, TableSet tables)
    {
        _terminal = terminal;
        _options = options;
        _database = database;
        _folder = folder;
        _source = source;
        _tables = tables;
        Tell(tables.Catalog.Notes);
    }

    public Task CopyAllAsync(CancellationToken cancellationToken) => CopyAsync(_tables.Catalog.Tables, _ => true, cancellationToken);

    /// <returns>False after it has told the user what is wrong with the statement or its tables.</returns>
    public async Task<bool> TryAnswerAsync(string text, CancellationToken cancellationToken)
    {
        Query? query = null;
        try
        {
            if (Statement.Parse(_database, text) is { } statement)
            {
                await LoadAsync(statement, cancellationToken);
                query = new Query(_database, text);
                await WriteAsync(query, cancellationToken);
            }
            else if (_options.Statement is not null)
            {
                throw new SqlException("The statement is empty. Give a query, such as \"show tables\".");
            }

            return true;
        }
        catch (SqlException error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await _terminal.Error.WriteLineAsync(query is { IsEdited: true } ? error.Message : error.Describe(text));
            Tell(Hints.For(error, text, _tables.Catalog, _database));
        }
        catch (InvalidDataException error)
        {
            await _terminal.Error.WriteLineAsync(PlainText.Escape(error.Message));
        }

        return false;
    }

    private async Task CopyAsync(TableDefinition[] tables, Predicate<TableDefinition> needsRows, CancellationToken cancellationToken)
    {
        Dictionary<string, RingParts> rings = [];
        foreach (TableDefinition table in tables)
        {
            RingParts parts = needsRows(table) ? table.Parts : RingParts.None;
            Array.ForEach(table.Rings, ring => rings[ring] = rings.GetValueOrDefault(ring) | parts);
        }

        if (_copy is null && rings.Count > 0)
        {
            _copy = await _source.CopyAsync(rings, cancellationToken);
        }
    }

    private async Task LoadAsync(Statement statement, CancellationToken cancellationToken)
    {
        TableDefinition[] tables = [.. _tables.Unloaded.Where(statement.Needs)];
        if (tables.Length > 0)
        {
            await CopyAsync(tables, statement.Reads, cancellationToken);
            var progress = new StepProgress(_terminal, $"Loading {string.Join(", ", tables.Select(table => table.Name))}");
            Tell(await _tables.LoadAsync(tables, _copy, progress, cancellationToken));
        }
    }

    private async Task WriteAsync(Query query, CancellationToken cancellationToken)
    {
        await using CancellationTokenRegistration interrupt = cancellationToken.Register(_database.Connection.Interrupt);
        cancellationToken.ThrowIfCancellationRequested();
        if (_options.Output is not { } path)
        {
            TextResult.Write(_database, query, _options, _terminal.Data, cancellationToken);
            return;
        }

        await NewFile.WriteAsync(path, async file =>
        {
            if (_options.Format == SqlFormat.Parquet)
            {
                await ParquetResult.WriteAsync(_database, query, _folder.Path, file, cancellationToken);
                return;
            }

            await using var text = new StreamWriter(file, leaveOpen: true);
            TextResult.Write(_database, query, _options, text, cancellationToken);
        });
    }

    private void Tell(IEnumerable<string> notes)
    {
        foreach (string note in notes)
        {
            _terminal.Error.WriteLine(PlainText.Escape(note));
        }
    }
}
