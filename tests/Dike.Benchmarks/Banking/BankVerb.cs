using System.CommandLine;
using Dike.Benchmarks.Compare;

namespace Dike.Benchmarks.Banking;

/// <summary>The command line of <c>compare bank</c>.</summary>
internal static class BankVerb
{
    public static Command Make()
    {
        Option<string[]> only = Choice("--only", "The workloads to run. By default all.", [.. Workload.All.Select(workload => workload.Name)]);
        Option<string[]> systems = Choice("--systems", "The systems to run.", [.. DikeLayout.All.Select(layout => layout.Name), "postgres"]);
        systems.DefaultValueFactory = _ => ["dike", "dike-16", "postgres"];
        Option<int> delay = CommandLine.Number("--delay-us", "The delay between servers in each direction, in microseconds", 0, 100_000, normal: 0);
        Option<int> seconds = CommandLine.Number("--seconds", "The length of a run", 1, 600, normal: 3);
        Option<int> runs = CommandLine.Number("--runs", "Runs of each workload on each system", 1, 100, normal: 3);
        Option<int> warmUp = CommandLine.Number("--warm-up", "The longest warm-up of a workload, in seconds", 0, 600, normal: 60);
        Option<int> accounts = CommandLine.Number("--accounts", "The most accounts of any workload", 2, Workload.LargeBank, Workload.LargeBank);
        Option<DirectoryInfo> postgres = new("--postgres") { Description = "PostgreSQL's bin directory. By default Debian's newest, or the PATH." };
        var command = new Command("bank", "Runs the calls of a bank on Dike and PostgreSQL in turns, and prints Markdown tables.")
        {
            only, systems, seconds, runs, warmUp, accounts, delay, postgres,
        };
        command.SetAction(async (parsed, token) =>
        {
            DikeLayout[] layouts = [.. DikeLayout.All.Where(layout => Has(systems, layout.Name))];
            bool hasPostgres = Has(systems, "postgres");
            string? binaries = hasPostgres && OperatingSystem.IsLinux() ? PostgresPrograms.Find(parsed.GetValue(postgres)?.FullName) : null;
            if (hasPostgres && binaries is null)
            {
                await Console.Error.WriteLineAsync("The comparison needs Linux, and PostgreSQL's server with psql and pgbench. "
                    + "Run 'sudo apt-get install postgresql', pass their directory as --postgres DIR, or pass --systems dike.");
                return ExitCode.WrongUsage;
            }

            await Console.Out.WriteAsync(Tables.BuildWarning + Compilation.Apply(parsed));
            var comparison = new BankComparison(parsed.GetValue(seconds), parsed.GetValue(runs), parsed.GetValue(warmUp))
            {
                Delay = TimeSpan.FromMicroseconds(parsed.GetValue(delay)),
            };
            IEnumerable<Workload> chosen = Workload.All.Where(one => Has(only, one.Name)).Select(one => one.Within(parsed.GetValue(accounts)));
            await Console.Out.WriteAsync(BankTables.Of(await comparison.RunAsync([.. chosen], layouts, binaries, token)));
            return ExitCode.Done;

            bool Has(Option<string[]> option, string name) => parsed.GetValue(option) is not { Length: > 0 } names || names.Contains(name);
        });
        return command;
    }

    private static Option<string[]> Choice(string name, string description, string[] values) =>
        new Option<string[]>(name) { Description = description, AllowMultipleArgumentsPerToken = true }
            .AcceptOnlyFromAmong(values);
}
