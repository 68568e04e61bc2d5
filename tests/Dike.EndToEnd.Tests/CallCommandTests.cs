using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dike.Cli;
using Dike.Cli.Calls;
using Dike.Compatibility;
using Dike.Node;
using static Dike.EndToEnd.Tests.Showcase;

namespace Dike.EndToEnd.Tests;

public sealed class CallCommandTests(CallCommandTests.OneNode cluster) : IClassFixture<CallCommandTests.OneNode>
{
    private const string EverythingJson = """
        {
          "Integers": [-128, 255, -3, 65535, -5, 6, -7, 18446744073709551615, -9, 10, -100000000000000000000],
          "Reals": [1.5, "NaN", 1E+300, -1.50, true],
          "Times": ["2025-01-31T09:30:00.0000000Z", "2025-01-31T00:00:00.0000000", "2025-01-31T09:30:00.0000000-02:00",
            "2025-01-31", "09:30:00.0000000", "-1.00:00:00"],
          "Others": ["00000001-0002-0003-0405-060708090a0b", "a/b", "1.2", {"any":[null]}, "AQI="],
          "Sizes": {"zß": "Small", "a": "Large"},
          "Stacks": [[{"X": 1, "Y": null}, [1, 2]], [{"X": 2, "Y": 3}, null]],
          "Notes": [null, {"Text": null}, {"$type": "SignedNote", "Text": "\u001b", "Initial": "é"}],
          "Payment": {"$type": "Cash", "Amount": 2},
          "Grid": [[1, 2], 2, 1]
        }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Call_PlainValues_NeedNoQuotes()
    {
        Assert.Equal("15", await CallAsync(0, "@key", "Add", "15"));
        Assert.Equal("-5", await CallAsync(0, "@key", "add", "-20"));
        Assert.Equal(-4, await cluster.Node.Client.Showcase("@key").AddAsync(1, Token));
        Assert.Equal("null|none||Large|0102", await CallAsync(0, "k", "Plain", "null", "null", "null", "large", "AQI=", "--stale"));
        Assert.Equal("\"--x||00:00:30|Small|03\"", await CallAsync(0, "--json", "--", "k", "Plain", "--x", "", "30s", "-1", "[3]"));
        Assert.Contains("command Add(n: Int32) -> Int64", await CallAsync(0, "k"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Call_TakesNamesAsUsersWriteThem()
    {
        Assert.Equal(
            "a=b|||ExtraLarge|01", await CallAsync(0, "k", "PlainAsync", "bytes=AQ==", "Text=a=b", "optional=", "time=null", "size=extra-large"));
        Assert.Equal("text=a|||ExtraLarge|", await CallAsync(0, "k", "Plain", "--", "text=a", "", "null", "EXTRA_LARGE", ""));
        Assert.Equal("7", await CallAsync(0, "k", "Unnamed"));
        Assert.DoesNotMatch("Reset", await CallAsync(0, "k"));
    }

    [Fact]
    public async Task Call_EveryFormOfType_AgreesWithTheGeneratedClient()
    {
        var day = new DateOnly(2025, 1, 31);
        var time = new TimeOnly(9, 30);
        var value = new Everything(
            (-128, 255, -3, 65535, -5, 6, -7, ulong.MaxValue, -9, 10, -BigInteger.Pow(10, 20)),
            ((Half)1.5, float.NaN, 1e300, -1.50m, true),
            (new(day, time, DateTimeKind.Utc), new(day, default), new(day, time, TimeSpan.FromHours(-2)), day, time, TimeSpan.FromDays(-1)),
            (new(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), new("a/b", UriKind.Relative), new(1, 2), JsonElement.Parse("""{"any":[null]}"""), [1, 2]),
            new() { ["zß"] = Size.Small, ["a"] = Size.Large },
            new() { [new(1, null)] = new([1, 2]), [new(2, 3)] = null },
            [null, new Note(null), new SignedNote("\e", 'é')],
            new Cash(2),
            new[,] { { 1 }, { 2 } });
        await cluster.Node.Client.Showcase("typed").KeepAsync(value, Token);

        Assert.Empty(await CallAsync(0, "json", "Keep", EverythingJson));

        string printed = await CallAsync(0, "typed", "Kept");
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(EverythingJson), JsonNode.Parse(printed)), printed);
        Assert.Equal(printed, await CallAsync(0, "json", "Kept"));
    }

    [Theory]
    [InlineData(1, "rejected: zero", "k", "Add", "0")]
    [InlineData(1, "HashSet", "k", "Count", "[1,1]")]
    [InlineData(2, "key", "", "Add", "1")]
    [InlineData(2, "query Kept()", "k", "Sub")]
    [InlineData(2, "n: it is missing", "k", "Add")]
    [InlineData(2, "Small, Large", "k", "Plain", "", "", "30s", "small,large", "")]
    [InlineData(2, "no option '--jsno'", "k", "Add", "--jsno")]
    [InlineData(2, "n: expected Int32", "k", "Add", "2147483648")]
    [InlineData(2, "n: expected Int32", "k", "Add", "1,5")]
    [InlineData(2, "such as 30s", "k", "Plain", "", "", "30", "Small", "")]
    [InlineData(2, "Small, Large", "k", "Plain", "", "", "30s", "Medium", "")]
    [InlineData(2, "bytes[0]: expected Byte", "k", "Plain", "", "", "30s", "Small", "[-1]")]
    [InlineData(2, "Small, Large", "k", "Plain", "", "", "30s", "42", "")]
    [InlineData(2, "Reset is an internal command", "k", "ResetAsync")]
    [InlineData(2, "Remove the comma before the closing bracket. See line 1, byte 4.", "k", "Count", "[1,]")]
    [InlineData(2, "The value is empty", "k", "Count", "")]
    [InlineData(2, "closing bracket is missing", "k", "Count", "[[1]")]
    [InlineData(2, "\"Integers\":...,", "k", "Keep", "integers=1")]
    [InlineData(2, "second value for n", "k", "Add", "1", "n=2")]
    [InlineData(2, "'txet=a' names none", "k", "Plain", "txet=a", "size=small")]
    [InlineData(2, "follows a named value", "k", "Plain", "text=a", "b")]
    [InlineData(2, "text: it is missing", "k", "Plain", "size=small")]
    [InlineData(2, "not null", "k", "Pay", "null")]
    [InlineData(2, "not null", "k", "Pay", "[null]")]
    [InlineData(2, "expected JSON", "k", "Pay", "[")]
    [InlineData(2, "as an array", "k", "Pay", "{}")]
    [InlineData(2, "one of Cash", "k", "Pay", "[{}]")]
    [InlineData(2, "'Amount' is missing", "k", "Pay", """[{"$type":"Cash"}]""")]
    [InlineData(2, "'sum' is unknown", "k", "Pay", """[{"$type":"Cash","sum":1}]""")]
    [InlineData(2, "payments[0].Amount: expected Decimal", "k", "Pay", """[{"$type":"Cash","amount":null}]""")]
    public async Task Call_BadInput_SaysWhatAndWhere(int exitCode, string message, params string[] arguments) =>
        Assert.Contains(message, await CallAsync(exitCode, arguments), StringComparison.Ordinal);

    [Fact]
    public async Task CallThatNoBuildTakes_IsNotBlamedOnVersions()
    {
        PublishedMachine machine = await PublishedMachine.FindAsync(cluster.Node.Client, new() { Ring = "Showcase" }, Token);
        MethodContract reset = PublishedMachine.ContractOf(machine.Sheet.Find(LineKind.Command, "Reset")!);

        ContractMismatchException refusal =
            await Assert.ThrowsAsync<ContractMismatchException>(() => machine.Open("k").CallAsync<byte[]>(reset, [], CallJob.WriteRaw, Token));

        Assert.Matches("Call a public command.$", refusal.Message);
        Assert.Matches("Pass less per call.$", await CallAsync(1, "k", "Plain", new string('x', 8 << 20), "", "null", "Small", ""));
    }

    [Fact]
    public async Task Call_NamesARing()
    {
        await cluster.Node.Client.Admin.CreateRingAsync("Showcase", 1, 1, "second", Token);

        Assert.Equal("3", await Tool.RunAsync(0, "call", "second", "@key", "Add", "3", "--node", cluster.Node.Address));
        Assert.Matches("no ring 'third'.*second", await Tool.RunAsync(2, "call", "third", "k", "--node", cluster.Node.Address));
    }

    [Fact]
    public void Arguments_AppendedPartsAreOptional_AndPackablesAreRefused()
    {
        ContractSheet sheet = new ContractSet("""
            M command Put | 00000001 | (item: {Item}; extra: {Packed}? = default) | void
            M type {Item} | class
            M member {Item}.Old | 1 | Byte
            M member {Item}.New | 2 | Byte = initial
            M type {Packed} | packable
            """).Sheets.Single();
        var writer = new CallArguments(new(sheet)) { Waived = new(SkipsValidation: false, ["Item"]) };
        ContractLine put = sheet.Methods.Single();

        var unproven = Assert.Throws<UsageException>(() => new CallArguments(new(sheet)).Encode(put, ["""{"old":7}"""]));
        Assert.Contains("Item: the node does not say whether it has code", unproven.Message, StringComparison.Ordinal);
        Assert.Equal([1, 7], writer.Encode(put, ["""{"old":7}"""]));
        Assert.Equal([2, 7, 8], writer.Encode(put, ["""{"new":8,"old":7}"""]));
        Assert.Matches("generated client", Assert.Throws<UsageException>(() => writer.Encode(put, ["""{"old":7}""", "{}"])).Message);
    }

    [Fact]
    public async Task Help_CallsTheToolDike()
    {
        Assert.Matches(@"Usage:\s+dike \[command\]", await Tool.RunAsync(0, "--help"));
        Assert.Matches(@"Usage:\s+dike nodes drain", await Tool.RunAsync(0, "nodes", "drain", "--help"));
        Assert.Matches(@"^\d+\.\d+", await Tool.RunAsync(0, "--version"));
        Assert.Equal("call", await Tool.RunAsync(0, "[suggest:3]", "cal"));
    }

    private Task<string> CallAsync(int exitCode, params string[] arguments) =>
        Tool.RunAsync(exitCode, ["call", "--node", cluster.Node.Address, "--timeout", "60", "Showcase", .. arguments]);

    public sealed class OneNode : IAsyncLifetime
    {
        private readonly TemporaryDirectory _data = new();

        public DikeNode Node { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            var options = new DikeNodeOptions
            {
                Node = { Name = "a", Listen = "127.0.0.1:0", DataDirectory = _data.Path },
                Client = { Timeout = TimeSpan.FromMinutes(1) },
            };
            options.StateMachines.Add<Showcase>(machine => machine.Partitions = 1);
            options.StateMachines.Add<Bookings>(machine => machine.Partitions = 1);
            Node = await DikeNode.StartAsync(options);
        }

        public async ValueTask DisposeAsync()
        {
            await Node.DisposeAsync();
            _data.Dispose();
        }
    }
}
