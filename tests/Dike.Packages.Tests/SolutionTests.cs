using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;

namespace Dike.Packages.Tests;

/// <summary>Takes <c>tests/Solution</c> from the packages to three nodes, and through its deploys. Only <c>.ci/solution</c> runs it.</summary>
[Collection<SharedFeed>]
public sealed class SolutionTests : IDisposable
{
    private readonly CancellationTokenSource _deadline = new(TimeSpan.FromMinutes(15));
    private readonly LocalFeed _feed;
    private readonly SolutionNodes _nodes;
    private readonly string _folder;
    private int _builds;
    private string _town = "Delft";

    public SolutionTests(LocalFeed feed)
    {
        _feed = feed;
        _nodes = new SolutionNodes(feed, _deadline.Token);
        _folder = feed.MakeDirectory("post");
    }

    [Fact(Explicit = true)]
    public async Task Solution_BuildsRunsAndDeploys()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGTERM.");
        Copy(Path.Combine(ThisBuild.Root, "tests", "Solution"), _folder);
        await BuildAndTestAsync("Debug");
        await BuildAndTestAsync("Release");
        await _nodes.StartAllAsync(KeepBuild("Debug"));
        await FillAsync();
        await LoadInvoicesAsync("fill");

        // The first deploy also takes the workflow from Debug to Release.
        Edit("Post.Records/Records.cs", "Address Home)", "Address Home, Speed Usual = Speed.Express)");
        await DeployAsync("Breda");
        Assert.Equal("Express", $"{(await _nodes.SendAsync("customers/ann/read"))!["contact"]!["usual"]}");

        Edit("Post.Parties/Party.cs", "private Money _balance;", "private Money _balance; private readonly Money _bonus = new(5);");
        Edit("Post.Parties/Party.cs", "+ amount.Cents", "+ amount.Cents + _bonus.Cents");
        await DeployAsync("Gouda");
        Assert.Equal("15", $"{(await _nodes.SendAsync("customers/bob/deposit", new { amount = new { cents = 10 } }))!["cents"]}");

        Edit("Post.Machines/Customer.cs", "private int _tipped;", """
            [RenamedFrom("_tipped")] private Money _tips;
            [Migrate(nameof(_tips))] private static Money FromCents(int old) => new(old);
            """);
        Edit("Post.Machines/Customer.cs", "_tipped += (int)amount.Cents", "_tips = new(_tips.Cents + amount.Cents)");
        Edit("Post.Machines/Customer.cs", "new(_tipped)", "_tips");
        string lastBuild = await DeployAsync("Venlo");

        Edit("Post.Records/Tariff.cs", "if (IsAbroad(", "if (!IsAbroad(");
        string refusal = await _nodes.RefusalAsync(0, await BuildAsync());
        Assert.Contains("the code that it calls in Post.Records", refusal, StringComparison.Ordinal);

        await _nodes.RestartAsync(0, lastBuild);
        await FinishShipmentAsync();
        await LoadInvoicesAsync("check");
        await BillAnotherTenantAsync();
    }

    public void Dispose()
    {
        _nodes.Dispose();
        TestContext.Current.TestOutputHelper?.WriteLine(_nodes.Log);
        _deadline.Dispose();
    }

    private static object ContactOf(string email) => new { contact = new { email, home = new { country = "NL", town = "Delft" } } };

    private static object ShipmentOf(int grams) =>
        new { customer = "ann", parcel = new { to = new { country = "NL", town = "Delft" }, speed = "Express", grams } };

    private static void Copy(string from, string to)
    {
        foreach (string file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            string relative = Path.GetRelativePath(from, file);
            if (!relative.Split(Path.DirectorySeparatorChar).Any(folder => folder is "bin" or "obj"))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(to, relative))!);
                File.Copy(file, Path.Combine(to, relative));
            }
        }
    }

    private async Task BuildAndTestAsync(string configuration)
    {
        await _feed.DotnetAsync(_folder, 0, "build", "-c", configuration, "-warnaserror");
        string said = await _feed.DotnetAsync(_folder, 0, $"Post.Tests/bin/{configuration}/net10.0/Post.Tests.dll");
        Assert.Contains("Total: 8, Errors: 0, Failed: 0, Skipped: 0", said, StringComparison.Ordinal);
    }

    /// <summary>An incremental build, which must notice what has changed in a library.</summary>
    private async Task<string> BuildAsync()
    {
        await _feed.DotnetAsync(_folder, 0, "build", "Post.Web", "-c", "Release", "-warnaserror", "--no-restore");
        return KeepBuild("Release");
    }

    private string KeepBuild(string configuration)
    {
        string build = _feed.MakeDirectory($"post-build-{++_builds}");
        Copy(Path.Combine(_folder, "Post.Web", "bin", configuration, "net10.0"), build);
        return build;
    }

    private void Edit(string file, string old, string text)
    {
        string path = Path.Combine(_folder, file);
        Assert.Contains(old, File.ReadAllText(path), StringComparison.Ordinal);
        File.WriteAllText(path, File.ReadAllText(path).Replace(old, text, StringComparison.Ordinal));
    }

    private async Task FillAsync()
    {
        JsonNode document = (await _nodes.SendAsync("openapi/v1.json"))!;
        Assert.NotNull(document["paths"]!["/shipments/{key}/start"]);
        Assert.Contains("\"maximum\":30000", document.ToJsonString(), StringComparison.Ordinal);
        await _nodes.SendAsync("customers/ann/register", ContactOf("no address"), HttpStatusCode.BadRequest);
        await _nodes.SendAsync("shipments/book/start", ShipmentOf(grams: 0), HttpStatusCode.BadRequest);

        await _nodes.SendAsync("customers/ann/register", ContactOf("ann@example.org"), HttpStatusCode.NoContent);
        await _nodes.SendAsync("customers/ann/deposit", new { amount = new { cents = 1000 } });
        await _nodes.SendAsync("customers/ann/tip", new { depot = "north", amount = new { cents = 30 } }, HttpStatusCode.NoContent);
        await _nodes.SendAsync("shipments/book/start", ShipmentOf(grams: 300), HttpStatusCode.NoContent);
        await _nodes.UntilAsync(async () => $"{await _nodes.SendAsync("shipments/book/state")}" == "Paid");
        await _nodes.UntilAsync(async () => await BalanceAsync("depots/north") == "30");
        await _nodes.UntilAsync(() => Task.FromResult(_nodes.Log.Contains("ann got 1000 cents", StringComparison.Ordinal)));
    }

    private async Task LoadInvoicesAsync(string verb)
    {
        string said = await _feed.DotnetAsync(_folder, 0, "Post.Load/bin/Debug/net10.0/Post.Load.dll", verb, _nodes.Seeds, "2000");
        Assert.Contains("2000 invoices, 0 wrong values", said, StringComparison.Ordinal);
    }

    /// <summary>A buyer's name that looks like a key of Acme stays within Globex.</summary>
    private async Task BillAnotherTenantAsync()
    {
        string owed = $"{await _nodes.SendAsync("tenants/acme/ledgers/b0/owed")}";
        object[] charges = [new { text = "Tea", count = 2, price = 1.25m }];
        var sale = new { buyer = "acme:b0", soldAt = "2026-03-10T23:30:00+01:00", charges };

        await _nodes.SendAsync("tenants/globex/invoices/extra/issue", new { sale });

        Assert.Equal(owed, $"{await _nodes.SendAsync("tenants/acme/ledgers/b0/owed")}");
        string paid = $"{await _nodes.SendAsync("tenants/globex/ledgers/acme:b0/settle", new { invoices = 5 })}";
        Assert.Equal(2.5m, decimal.Parse(paid, CultureInfo.InvariantCulture));
    }

    /// <summary>Deploys the edited source, checks the data, and lets the workflow take a step on the new build.</summary>
    private async Task<string> DeployAsync(string nextTown)
    {
        string build = await BuildAsync();
        await _nodes.DeployAsync(build);

        Assert.Equal(("70", "30"), (await BalanceAsync("customers/ann"), await BalanceAsync("depots/north")));
        Assert.Equal("30", $"{(await _nodes.SendAsync("customers/ann/tipped"))!["cents"]}");
        JsonArray found = (await _nodes.SendAsync("customers/by-country?contact.home.country=NL"))!["items"]!.AsArray();
        Assert.Equal("ann", $"{Assert.Single(found)!["key"]}");
        var contact = new { email = "ANN@example.org", home = new { country = "BE", town = "Gent" }, usual = "Standard" };
        JsonNode? taken = await _nodes.SendAsync("customers/bob/register", new { contact }, HttpStatusCode.UnprocessableEntity);
        Assert.Equal("unique-taken", $"{taken!["rejectionCode"]}");
        await RedirectAsync(nextTown, isFinal: false);
        return build;
    }

    private async Task RedirectAsync(string town, bool isFinal)
    {
        var update = new { to = new { country = "NL", town }, isFinal };
        Assert.Equal(_town, $"{(await _nodes.SendAsync("shipments/book/update-redirect", new { update }))!["town"]}");
        _town = town;
    }

    private async Task FinishShipmentAsync()
    {
        await RedirectAsync("Emmen", isFinal: true);
        await _nodes.SendAsync("shipments/book/signal-pickup", new { signal = new { result = "Collected" } }, HttpStatusCode.NoContent);
        await _nodes.UntilAsync(async () => $"{await _nodes.SendAsync("shipments/book/state")}" == "Delivered");

        Assert.Contains("Emmen", $"{await _nodes.SendAsync("shipments/book/result")}", StringComparison.Ordinal);
        Assert.Equal("70", await BalanceAsync("customers/ann"));
    }

    private async Task<string> BalanceAsync(string party) => $"{(await _nodes.SendAsync(party + "/read"))!["balance"]!["cents"]}";
}
