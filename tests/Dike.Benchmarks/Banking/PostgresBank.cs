using System.Globalization;

namespace Dike.Benchmarks.Banking;

/// <summary>The bank on PostgreSQL, called by pgbench. Every call is one prepared statement, and so one round trip.</summary>
internal sealed class PostgresBank(PostgresCluster cluster) : IBank
{
    public const string Title = "PostgreSQL";

    private const string Deposit = "update account set balance = balance + 1 where id = :a returning balance";

    // Locking in descending order prevents deadlocks, and holds the busy account for the shortest time.
    private const string Transfer = """
        update account set balance = balance + case when a > b then -1 else 1 end where id = greatest(a, b);
        update account set balance = balance + case when a > b then 1 else -1 end where id = least(a, b);
        """;

    public string Name => Title;

    public static async Task<PostgresBank> StartAsync(PostgresCluster cluster, int accounts, CancellationToken token)
    {
        string[] schema =
        [
            $"create table account(id int primary key, balance bigint check (balance >= -{Checking.Overdraft})) with (fillfactor = 80)",
            $"insert into account select id, 1 from generate_series(0, {accounts}) id",
            "create table request(key uuid primary key, result bigint)",
            $"create procedure transfer(a int, b int) language plpgsql as $$ begin {Transfer} end $$",
            $"""
            create procedure transfer_once(k uuid, a int, b int) language plpgsql
            as $$ begin insert into request values (k); {Transfer} end $$
            """,
            "vacuum analyze",
        ];
        await cluster.StartAsync(schema, token);
        await Console.Error.WriteLineAsync($"PostgreSQL {await cluster.QueryAsync(["show server_version"], token)} is ready.");
        return new PostgresBank(cluster);
    }

    // The first change to a page logs the whole page, so a large table needs longer.
    public Task WarmUpAsync(Workload workload, int maxSeconds, CancellationToken token) =>
        maxSeconds == 0 ? Task.CompletedTask : RunAsync(workload, Math.Min(maxSeconds, 1 + (workload.Accounts / 400_000)), token);

    public async Task<OrderedDictionary<string, double>> RunAsync(Workload workload, int seconds, CancellationToken token)
    {
        await cluster.WriteAsync("call.sql", ScriptOf(workload), token);

        // pgbench's clock also runs while it connects.
        int duration = seconds + PgbenchLog.RampSeconds + (workload.Callers / 256);
        int threads = Math.Min(workload.Callers, Environment.ProcessorCount);
        await cluster.RunAsync(
            "pgbench",
            ["--no-vacuum", "--protocol=prepared", $"--client={workload.Callers}", $"--jobs={threads}", $"--time={duration}", "-l", "-f", "call.sql"],
            token);
        string[] logs = Directory.GetFiles(cluster.Root, "pgbench_log.*");
        OrderedDictionary<string, double> measures = PgbenchLog.Measure(logs.SelectMany(File.ReadLines));
        Array.ForEach(logs, File.Delete);
        await cluster.QueryAsync(["vacuum account"], token);
        await cluster.CatchUpAsync(token);
        return measures;
    }

    public async Task<long> TotalAsync(CancellationToken token) =>
        long.Parse(await cluster.QueryAsync(["select sum(balance) from account"], token), CultureInfo.InvariantCulture);

    public Task<double> CpuSecondsAsync(CancellationToken token) => Task.FromResult(cluster.CpuSeconds());

    private static string ScriptOf(Workload workload)
    {
        // One database needs no messages, so they are compared with its plain transfer.
        string statement = workload switch
        {
            { Call: BankCall.Deposit, IsKeyed: true } => $"with done as ({Deposit}) insert into request select gen_random_uuid(), balance from done",
            { Call: BankCall.Deposit } => Deposit,
            { IsKeyed: true } => "call transfer_once(gen_random_uuid(), :a, :b)",
            _ => "call transfer(:a, :b)",
        };
        string other = workload.Call == BankCall.BusyTransfer ? "0" : $"1 + (:a + random(0, {workload.Accounts - 2})) % {workload.Accounts}";
        return $"\\set a random(1, {workload.Accounts})\n\\set b {other}\n{statement}\n";
    }
}
