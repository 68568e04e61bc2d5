using Dike.Sql.Engine;

namespace Dike.Sql.Statements;

/// <summary>A statement whose tables are loaded, with the columns of its result.</summary>
internal sealed class Query
{
    private readonly string _text;

    /// <exception cref="SqlException">DuckDB cannot bind it, or would compute a wrong answer.</exception>
    public Query(Database database, string text)
    {
        database.Arithmetic.KeepExact([]);
        SqlField[] columns = database.Describe(text);
        _text = Aggregates.RewriteMedians(database, Aggregates.RewriteAverages(database, text));
        _text = Aggregates.WidenSums(database, BareDecimals.Rewrite(database, _text));
        IsEdited = _text != text;
        if (IsEdited)
        {
            columns = [.. columns.Zip(database.Describe(_text), (written, edited) => edited with { Name = written.Name })];
        }

        database.Arithmetic.KeepExact(HiddenCasts.Check(database, _text));
        var names = new HashSet<string>(columns.Select(column => column.Name), StringComparer.OrdinalIgnoreCase);
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        Columns = Array.ConvertAll(columns, column => seen.Add(column.Name) ? column : column with { Name = Numbered(column.Name) });

        string Numbered(string name) =>
            Enumerable.Range(1, int.MaxValue).Select(count => FormattableString.Invariant($"{name}_{count}")).First(names.Add);
    }

    /// <summary>Whether what runs differs from the user's text, so that the position of an error says nothing.</summary>
    public bool IsEdited { get; }

    /// <summary>A repeated name has a number, as JSON and Parquet need.</summary>
    public SqlField[] Columns { get; }

    /// <summary>The statement with each scalar cast to another type, also inside structs, lists and maps.</summary>
    /// <remarks>The statement comes first, so a position in the casts is beyond its end, and is not shown as its own.</remarks>
    public string CastTo(Func<SqlType, string> scalar)
    {
        IEnumerable<string> casts = Columns.Select((column, index) =>
            FormattableString.Invariant($"cast(#{index + 1} as {column.Type.Spell(scalar)}) as {SqlText.Name(column.Name)}"));
        return $"from query({SqlText.Literal(_text)}) select {string.Join(", ", casts)}";
    }
}
