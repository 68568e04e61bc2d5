using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dike.Node;
using Dike.Node.Hosting;
using Dike.Testing.Tests.Cli;
using Microsoft.Extensions.Configuration;

namespace Dike.Cli.Tests.Backups;

/// <summary>An operator's steps with real nodes and the tool, the same for a folder and for S3.</summary>
internal static class BackupRoundTrip
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task RunAsync(string location)
    {
        using var first = new RecordedCommandLine();
        await using (var old = new ThreeNodes(first) { Configure = options => Configure(options, location, "1s") })
        {
            await old.StartAsync();
            await old.Client.Kiosk("a").StockAsync(7, Token);
            await UntilAsync("last good backup is", "status", "--node", old.AddressOf(0));
            Assert.Contains("dike.backup.age", ReadGauges());
            await old.Client.Kiosk("a").StockAsync(1, Token);
            DateTimeOffset written = DateTimeOffset.UtcNow;
            await UntilAsync(text => (DateTimeOffset)JsonNode.Parse(text)![0]!["createdAt"]! > written, "backup", "list", location, "--json");
        }

        using var second = new RecordedCommandLine();
        await using var fresh = new ThreeNodes(second) { Configure = options => Configure(options, location, "1h", waits: true) };
        await fresh.StartAsync();
        string node = $"--node={fresh.AddressOf(0)}";
        await UntilAsync("(?s)No backup is known.*WaitForRestore", "status", node);
        JsonArray listed = JsonNode.Parse(await ExpectAsync(ExitCode.Done, "createdAt", "list", location, "--json"))!.AsArray();
        string newest = (string)listed[^1]!["location"]!;
        await ExpectAsync(ExitCode.Done, newest, "verify", location);
        await UntilAsync("\"key\":\"a\"", "export", "Kiosk", "--backup", location);
        await ExpectAsync(2, "RING=COUNT", "restore", location, node, "--partitions", "8");
        string plan = await ExpectAsync(ExitCode.Done, "dry run", "restore", location, node, "--partitions", "Kiosk=8", "--dry-run");
        string done = await ExpectAsync(ExitCode.Done, "8 partitions instead of 2", "restore", location, node, "--partitions", "Kiosk=8");
        Assert.Matches(@"Kiosk\W+Kiosk\W+8\W+3\W+1\W+0", done);
        Assert.StartsWith(plan[..plan.IndexOf("\nBackup ", StringComparison.Ordinal)], done, StringComparison.Ordinal);
        Assert.Equal(8, (await fresh.Client.Kiosk("a").ValueAsync(1, Token)).Count);

        await ExpectAsync(ExitCode.Done, "is written", "create", location, node);
        await ExpectAsync(2, "several clusters", "restore", location, node);
        await ExpectAsync(ExitCode.Done, newest, "verify", newest[..(newest.LastIndexOf('/') + 1)]);
        await ExpectAsync(2, "chosen rings", "create", location, "--ring", "Kiosk", node);
        await ExpectAsync(ExitCode.Done, "is written", "create", $"{location}/named.dikebak", node);
        await ExpectAsync(2, "never replaces", "create", $"{location}/named.dikebak", node);
        await ExpectAsync(ExitCode.Done, "undamaged", "verify", $"{location}/named.dikebak");
    }

    public static async Task<string> ExpectAsync(int code, string text, params string[] arguments)
    {
        using var cli = new RecordedCommandLine();
        int actual = await cli.RunAsync(["backup", .. arguments]);
        Assert.True(actual == code && (cli.Output + cli.Error).Contains(text, StringComparison.Ordinal), $"{actual}: {cli.Output}{cli.Error}");
        return cli.Output;
    }

    private static Task UntilAsync(string pattern, params string[] arguments) => UntilAsync(text => Regex.IsMatch(text, pattern), arguments);

    private static async Task UntilAsync(Predicate<string> isExpected, params string[] arguments)
    {
        using var ticks = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        for (int tries = 0; await ticks.WaitForNextTickAsync(Token); tries++)
        {
            using var cli = new RecordedCommandLine();
            await cli.RunAsync(arguments);
            if (isExpected(cli.Output))
            {
                return;
            }

            Assert.True(tries < 600, cli.Output + cli.Error);
        }
    }

    private static HashSet<string> ReadGauges()
    {
        HashSet<string> names = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Name.StartsWith("dike.backup.", StringComparison.Ordinal))
            {
                own.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, _, _, _) => names.Add(instrument.Name));
        listener.Start();
        listener.RecordObservableInstruments();
        return names;
    }

    private static void Configure(DikeNodeOptions options, string location, string every, bool waits = false)
    {
        IConfiguration settings = new ConfigurationBuilder()
            .AddInMemoryCollection([new("Dike:Backups:Location", location), new("Dike:Backups:Every", every), new("Dike:Backups:KeepFor", every)])
            .Build();
        ConfigurationReader.Read(settings.GetSection("Dike"), options);
        new DikeBuilder().AddS3Backups().AddStateMachine<Kiosk>(machine => machine.Partitions = waits ? 8 : 2).Apply(options);
        options.Cluster.WaitForRestore = waits;
    }
}
