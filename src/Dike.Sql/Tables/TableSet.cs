using Dike.Backup;
using Dike.Sql.Columns;
using Dike.Sql.Engine;

namespace Dike.Sql.Tables;

/// <summary>The tables in DuckDB. Each is loaded when a statement first needs it. Until then a view has its name, for <c>show tables</c>.</summary>
internal sealed class TableSet
{
    private readonly Database _database;
    private readonly NamedTypes _types;
    private readonly HashSet<TableDefinition> _loaded = [];

    public TableSet(Database database, Catalog catalog)
    {
        _database = database;
        _types = new NamedTypes(database);
        Catalog = catalog;
        database.Execute($"create schema {RowColumns.TextSchema}");
        Reserve(catalog.Tables);
    }

    public Catalog Catalog { get; }

    /// <summary>Text forms are among them.</summary>
    public IEnumerable<TableDefinition> Unloaded =>
        Catalog.Tables.Concat(Catalog.Tables.Select(table => table with { IsText = true })).Except(_loaded);

    /// <param name="tables">Tables that are not loaded.</param>
    /// <param name="copy">Has their rings. Null if they need none.</param>
    /// <param name="progress">Told during each pass.</param>
    /// <param name="cancellationToken">Stops the load, which can be repeated.</param>
    /// <returns>What a reader should know about the tables.</returns>
    public async Task<List<string>> LoadAsync(
        TableDefinition[] tables, Copy? copy, IProgress<BackupProgress> progress, CancellationToken cancellationToken)
    {
        BackupManifest manifest = copy?.Manifest ?? new BackupManifest(0, 0, TimeSpan.Zero, [], []);
        TableLoad[] loads = Array.ConvertAll(tables, table => new TableLoad(_database, _types, table, manifest, copy?.Erased));
        while (true)
        {
            try
            {
                Dictionary<int, ItemReceiver> receivers = loads.SelectMany(load => load.Begin()).GroupBy(one => one.Group, one => one.Take)
                    .ToDictionary(group => group.Key, group => group.Aggregate((all, next) => all + next));
                await (copy?.ReadAsync(receivers, progress, cancellationToken) ?? Task.CompletedTask);
                Array.ForEach(loads, load => load.End());
                _loaded.UnionWith(tables);
                return [.. loads.SelectMany(load => load.Notes)];
            }
            catch (ColumnRefusedException)
            {
                // The next pass leaves that column out.
                Array.ForEach(loads, load => load.Abandon());
            }
            catch
            {
                Array.ForEach(loads, load => load.Abandon());
                Reserve(tables);
                throw;
            }
            finally
            {
                Array.ForEach(loads, load => load.Dispose());
            }
        }
    }

    /// <summary>The view fails whoever reads it, because no rows would be a wrong answer.</summary>
    private void Reserve(TableDefinition[] tables) => _database.Execute(string.Concat(tables.Where(table => !table.IsText).Select(table =>
        $"create or replace view {SqlText.Name(table.Name)} as select '' as key where error('Name the table in a FROM clause to load it.');")));
}
