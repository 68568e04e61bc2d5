using System.Text;
using Dike.Cli.Sql;
using Dike.Sql.Engine;
using Dike.Sql.Statements;

namespace Dike.Sql.Output;

/// <summary>Runs a query, and writes its rows. They wait in a table, which can spill, so a query that fails late writes none.</summary>
internal static class TextResult
{
    /// <summary>In a schema of its own, so that <c>show tables</c> does not list it.</summary>
    private const string Result = "dike_output.result";

    public static void Write(Database database, Query query, SqlOptions options, TextWriter output, CancellationToken cancellationToken)
    {
        var pending = new StringBuilder();
        ITextFormat format = options.Format switch
        {
            SqlFormat.Csv => new CsvFormat(query.Columns, pending, options.HasDecimalComma),
            SqlFormat.JsonLines => new JsonLinesFormat(query.Columns, pending),
            _ => new TableFormat(query.Columns, pending),
        };
        database.Execute($"create schema if not exists dike_output; create or replace table {Result} as {query.CastTo(Cell.ScalarAsRead)}");
        try
        {
            database.Read($"from {Result}", Take);
        }
        finally
        {
            database.Execute($"drop table {Result}");
        }

        format.End();
        Flush();

        void Take(ValueVector[] values, int rows)
        {
            cancellationToken.ThrowIfCancellationRequested();
            for (int row = 0; row < rows; row++)
            {
                format.Row(values, row);
            }

            Flush();
        }

        void Flush()
        {
            output.Write(pending.ToString());
            output.Flush();
            pending.Clear();
        }
    }
}
