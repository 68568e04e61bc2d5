using Dike.Backup;
using Dike.Migration;
using Dike.Sql.Columns;
using Dike.Sql.Engine;

namespace Dike.Sql.Tables;

/// <summary>Brings one table into DuckDB, in a pass over a copy. After <see cref="Abandon"/>, another pass can begin.</summary>
/// <remarks>If a column has a fault, the rows go into another schema. A view then fails only the statements that read that column.</remarks>
internal sealed class TableLoad : IDisposable
{
    private readonly Database _database;
    private readonly TableDefinition _table;
    private readonly IRowSource _rows;
    private readonly RowColumns _columns;
    private readonly List<string> _notes = [];
    private TableAppender? _appender;

    /// <summary>Where the rows of this pass go. Null outside a pass.</summary>
    private string? _schema;

    public TableLoad(Database database, NamedTypes types, TableDefinition table, BackupManifest manifest, ErasureList? erasedSince)
    {
        BackupManifest own = manifest with { Rings = manifest.Rings.RemoveAll(ring => !table.Rings.Contains(ring.Name)) };
        _database = database;
        _table = table;
        _rows = table.Kind switch
        {
            TableKind.Ring => new RingRows(own, table.Rings[0]),
            TableKind.Workflows => new WorkflowRows(own),
            TableKind.DeadLetters => new DeadLetterRows(
                own, erasedSince, [.. manifest.Rings.Select(ring => ring.Name).Concat(manifest.Omitted).Except(table.Rings)]),
            TableKind.Timers => new TimerRows(own),
            TableKind.Events => new EventRows(own),
        };
        _columns = new RowColumns(table.Name, _rows.Layout, _rows.IsHidden, new ColumnPlanner(table.IsText ? null : types, _notes));
        if (table.Kind is TableKind.Events or TableKind.Timers)
        {
            // Planning adds the enums, so that a statement can cast the strings in the JSON to them.
            foreach (LayoutMember argument in StoredCalls.TypesOf(own, table.Kind == TableKind.Events).SelectMany(call => call.Members))
            {
                _ = new ColumnPlanner(types, []).Plan(argument.Layout, "");
            }
        }
    }

    /// <summary>What a reader should know about the table.</summary>
    public IEnumerable<string> Notes => _notes.Concat(_rows.Notes);

    private string PublicName => $"{_table.Schema}.{SqlText.Name(_table.Name)}";

    private string StoredName => $"{_schema}.{SqlText.Name(_table.Name)}";

    public IEnumerable<(int Group, ItemReceiver Take)> Begin()
    {
        TableColumn[] columns = _columns.All;
        string schema = columns.All(column => column.Fault is null) ? _table.Schema : $"readable_columns_of_{_table.Schema}";
        string fields = SqlText.Fields(columns.Where(column => column.Fault is null).Select(column => (column.Name, column.Type)));
        _database.Execute($"create schema if not exists {schema}; drop view if exists {PublicName}");
        _schema = schema;
        _database.Execute($"create table {StoredName} ({fields})");
        _appender = new TableAppender(_database, schema, _table.Name);
        return _rows.Read(Write);
    }

    /// <exception cref="ColumnRefusedException">Like the receivers of the pass.</exception>
    public void End()
    {
        _rows.End(Write);
        _appender!.Flush();
        if (_schema != _table.Schema)
        {
            IEnumerable<string> columns = _columns.All.Select(column =>
                (column.Fault is { } fault ? $"error({SqlText.Literal(fault)})::{column.Type} as " : "") + SqlText.Name(column.Name));
            _database.Execute($"create view {PublicName} as select {string.Join(", ", columns)} from {StoredName}");
        }
    }

    /// <summary>Leaves nothing of a pass, not even the view that stood for the table.</summary>
    public void Abandon()
    {
        Dispose();
        if (_schema is not null)
        {
            _database.Execute($"drop table if exists {StoredName}; drop view if exists {PublicName}");
            _schema = null;
        }
    }

    public void Dispose()
    {
        _appender?.Dispose();
        _appender = null;
    }

    private void Write(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _columns.Write(key, value, _appender!.Columns, _appender.Row);
        _appender.EndRow(key.Length + value.Length);
    }
}
