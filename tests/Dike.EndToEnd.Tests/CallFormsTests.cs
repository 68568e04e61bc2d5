using Dike.Cli.Calls;
using Dike.Compatibility;
using Dike.Migration;
using static Dike.EndToEnd.Tests.Bookings;

namespace Dike.EndToEnd.Tests;

/// <summary>The short forms of <c>dike call</c>.</summary>
public sealed class CallFormsTests(CallCommandTests.OneNode cluster) : IClassFixture<CallCommandTests.OneNode>
{
    private const string Id = "00000001-0002-0003-0405-060708090a0b";
    private static readonly GuestId Guest = new(new Guid(Id));

    [Fact]
    public async Task ShortForms_SendTheBytesOfTheGeneratedClient()
    {
        var evening = new DateTime(2026, 3, 4, 19, 30, 0, DateTimeKind.Unspecified);
        await SameAsync(one => one.BookAsync(Guest), "Book", Id);
        await SameAsync(one => one.BookAsync(Guest, 1, "", Days.Mon | Days.Tue), "Book", $$"""{"value":"{{Id}}"}""", "1", "", "mon, tue");
        await SameAsync(one => one.PlaceAsync(new(Guest, new(1), new())), "Place", $$"""{"seat":{"row":1},"wishes":{},"guest":"{{Id}}"}""");
        await SameAsync(one => one.BookAsync(Guest, days: Days.Mon | Days.Tue), "Book", Id, "days=3");
        await SameAsync(one => one.TagAsync(1, "a"), "Tag", "tags=a", "first=1");
        await SameAsync(one => one.TagAsync(1), "Tag", "1");
        await SameAsync(one => one.TagAsync(1, "a"), "Tag", "1", "a");
        await SameAsync(one => one.TagAsync(1, "a", "b c"), "Tag", "1", "a", "b c");
        await SameAsync(one => one.TagAsync(1, "a", "b"), "Tag", "1", """ ["a","b"]""");
        await SameAsync(one => one.InviteAsync(new() { [Guest] = (Days)3 }, Guest, Guest), "Invite", $$"""{"{{Id}}":"Mon|2"}""", Id, Id);
        await SameAsync(
            one => one.PlanAsync(evening, new(evening, TimeSpan.FromHours(2)), TimeSpan.FromDays(2)),
            "Plan", "2026-03-04 19:30", "2026-03-04 19:30:00 +02:00", "2d");
        await SameAsync(one => one.PlanAsync(evening.Date, new(evening, TimeSpan.Zero)), "Plan", "2026-03-04", "2026-03-04 19:30");
    }

    [Theory]
    [InlineData("guest: it is missing", "Book")]
    [InlineData("first: it is missing", "Tag")]
    [InlineData("expected Guid", "Book", "7")]
    [InlineData("guests[1].Value: expected Guid", "Invite", "{}", Id, "7")]
    [InlineData("None, Mon, Tue", "Book", Id, "1", "", "mon,")]
    [InlineData("None, Mon, Tue", "Book", Id, "days=5")]
    [InlineData("'Row' is missing", "Book", Id, "1", "", "mon", "null", "{}")]
    [InlineData("in quotes", "Plan", "2026-03-04", "2026-03-04", "19:30", "2d")]
    [InlineData("'A' is missing", "Check", "{}")]
    [InlineData("'B' is missing", "Check", """{"a":1}""")]
    [InlineData("'C' is missing", "Check", """{"a":1,"b":1}""")]
    [InlineData("'D' is missing", "Check", """{"a":1,"b":1,"c":""}""")]
    [InlineData("'E' is missing", "Check", """{"a":1,"b":1,"c":"","d":1}""")]
    [InlineData("'Size' is missing", "Check", "null", "{}")]
    public async Task ValueThatWouldBeAGuess_IsRefused(string message, params string[] arguments) =>
        Assert.Contains(message, await CallAsync(2, [.. arguments, "--unchecked", "Unknowable"]), StringComparison.Ordinal);

    [Fact]
    public async Task Checks_AreAppliedOrRefused_UnlessTheyAreTurnedOff()
    {
        Assert.Matches("Nothing was sent.*Unknowable: its constructor has code.*--unchecked Unknowable", await CallAsync(2, ["Check", "null"]));
        Assert.Matches("Nothing was sent. percent: .* between 1 and 100.*--no-validation", await CallAsync(2, ["Discount", "-500"]));

        Assert.Equal("100", await CallAsync(0, ["Discount", "100"]));
        Assert.Equal("-500", await CallAsync(0, ["Discount", "-500", "--no-validation"]));
        await SameAsync(one => one.CheckAsync(null), "Check", "null", "--unchecked", "Unknowable");
    }

    [Theory]
    [InlineData("read as UTC", "2026-03-04 19:30", "1h")]
    [InlineData("in quotes", "2026-03-04", "19:30")]
    [InlineData("^$", "2026-03-04 19:30Z", "19:30")]
    public void AmbiguousTime_IsWarnedOf(string pattern, params string[] values)
    {
        var schema = MachineSchema.Parse(IBookings.Contract, "Bookings");
        using var warnings = new StringWriter();

        new CallArguments(schema, warnings).Encode(schema.Sheet.Find(LineKind.Command, "Plan")!, ["2026-03-04", .. values]);

        Assert.Matches(pattern, warnings.ToString());
    }

    [Theory]
    [InlineData("'text=a' is read as a name", "1", "text=a")]
    [InlineData("^$", "n=1", "text=a")]
    [InlineData("^$", "1", "a")]
    public void NamedValue_ThatCouldBeText_IsNoted(string pattern, params string[] words)
    {
        var schema = MachineSchema.Parse("M command Put | 00000001 | (n: Byte; text: String) | void\n", "M");
        using var warnings = new StringWriter();

        new CallArguments(schema, warnings).Encode(schema.Sheet.Methods.Single(), new CallWords(words, AllowsNames: true));

        Assert.Matches(pattern, warnings.ToString());
    }

    [Fact]
    public void Defaults_BesidePackables_ArePublishedOutsideTheSchema()
    {
        var contract = new MachineContract("M", StateScope.Key, 1, 1, "", "hash")
        {
            Text = "M command Put | 00000001 | (n: Byte) | void\n",
            HasPackables = true,
            MigrationSteps = () => [new("Put(n)", isInitial: true, (ref _, ref writer) => writer.WriteUnmanaged((byte)5))],
        };
        var published = MachineSchema.Parse(contract.Published, "M");

        Assert.Equal([5], new CallArguments(published).Encode(published.Sheet.Methods.Single(), []));
        Assert.Equal(contract.Text + "# M initial Put(n) | ?\n", contract.Schema.Text);
    }

    /// <summary>A node answers a repeated idempotency key with the first result only if the arguments are the same.</summary>
    private async Task SameAsync(Func<IBookings, Task<int>> call, params string[] arguments)
    {
        string key = string.Join('/', arguments);
        int first = await call(cluster.Node.Client.Bookings("k", new() { IdempotencyKey = key }));

        Assert.Equal($"{first}", await CallAsync(0, [.. arguments, "--idempotency-key", key]));
    }

    private async Task<string> CallAsync(int exitCode, string[] arguments)
    {
        // Waits for the ring, so that the tool finds it in another letter case.
        await cluster.Node.Client.Bookings("other").TagAsync(0, [], TestContext.Current.CancellationToken);
        return await Tool.RunAsync(exitCode, ["call", "--node", cluster.Node.Address, "--timeout", "60", "bookings", "k", .. arguments]);
    }
}
