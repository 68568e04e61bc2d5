using Dike;
using Microsoft.Data.Sqlite;

namespace Tickets;

public sealed record SalesLine(string Status, int Orders, long Cents);

/// <summary>Projects the orders of all shows into SQLite, for reports in SQL.</summary>
public sealed class Sales(SqliteConnectionStringBuilder settings) : IDikeConsumer
{
    public async Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        using SqliteConnection database = Open();
        using SqliteTransaction transaction = database.BeginTransaction();
        foreach (DikeEvent change in events)
        {
            if (change.Data is OrderChanged(Order order))
            {
                // Events can come again after a failover. The sequence keeps an old one from overwriting a newer one.
                using var upsert = new SqliteCommand("""
                    INSERT INTO orders VALUES ($show, $id, $cents, $status, $sequence)
                    ON CONFLICT DO UPDATE SET status = $status, sequence = $sequence WHERE sequence < $sequence
                    """, database, transaction);
                upsert.Parameters.AddWithValue("$show", change.Key);
                upsert.Parameters.AddWithValue("$id", order.Id);
                upsert.Parameters.AddWithValue("$cents", order.Cents);
                upsert.Parameters.AddWithValue("$status", order.Status.ToString());
                upsert.Parameters.AddWithValue("$sequence", change.Sequence);
                await upsert.ExecuteNonQueryAsync(cancellationToken);
            }
        }

        await transaction.CommitAsync(cancellationToken);
    }

    public IEnumerable<SalesLine> Report()
    {
        using SqliteConnection database = Open();
        using var select = new SqliteCommand("SELECT status, count(*), sum(cents) FROM orders GROUP BY status ORDER BY status", database);
        using SqliteDataReader rows = select.ExecuteReader();
        while (rows.Read())
        {
            yield return new SalesLine(rows.GetString(0), rows.GetInt32(1), rows.GetInt64(2));
        }
    }

    private SqliteConnection Open()
    {
        var database = new SqliteConnection(settings.ConnectionString);
        database.Open();
        using var create = new SqliteCommand(
            "CREATE TABLE IF NOT EXISTS orders (show, id, cents, status, sequence, PRIMARY KEY (show, id))", database);
        create.ExecuteNonQuery();
        return database;
    }
}
