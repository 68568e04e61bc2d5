using System.Text.Json;
using System.Text.Json.Nodes;
using Bank;

namespace Dike.EndToEnd.Tests;

public sealed class BankApiTests
{
    [SlowFact]
    public async Task Api_WithItsLaunchSettings_AnswersAsItsReadmeSays()
    {
        await using FileStream file = File.OpenRead(Path.Combine(SampleProcess.Root, "samples", "Bank", "Properties", "launchSettings.json"));
        JsonNode profile = JsonNode.Parse(file)!["profiles"]!["Bank"]!;
        Dictionary<string, string> settings = profile["environmentVariables"].Deserialize<Dictionary<string, string>>()!;
        settings["ASPNETCORE_URLS"] = "http://bank:5200";
        settings["Dike__Node__Listen"] = "bank:7500";
        using var bank = new LoopbackBank(new DeployedNode("bank", "data", settings));
        var transfer = new Transfer("alice", "bob", 30);
        bank.Start(0);
        await bank.ServesAsync("/health/ready", 0);

        for (int repeat = 0; repeat < 2; repeat++)
        {
            Assert.Equal("200 100", await bank.SendAsync(0, "/deposits", new Deposit("alice", 100), "d1"));
            Assert.Equal("""200 {"fromBalance":70,"toBalance":30}""", await bank.SendAsync(0, "/transfers", transfer, "t1"));
            Assert.Equal("5", await bank.ToolAsync("call Account carol Deposit 5 --idempotency-key c1"));
        }

        Assert.Equal("200 100", await bank.SendAsync(0, "/deposits", new Deposit("alice", 100), "\"d1\""));
        Assert.Matches("^422 .*idempotency-key-reused", await bank.SendAsync(0, "/deposits", new Deposit("bob", 100), "d1"));
        Assert.Matches("^422 .*idempotency-key-reused", await bank.SendAsync(0, "/transfers", transfer, "d1"));
        Assert.Matches("^422 .*idempotency-key-reused", await bank.SendAsync(0, "/transfers", transfer with { Amount = 1 }, "t1"));
        Assert.Matches("^422 .*insufficient-funds", await bank.SendAsync(0, "/transfers", transfer with { Amount = 71 }, "t2"));
        Assert.Matches("^422 .*invalid-amount", await bank.SendAsync(0, "/transfers", transfer with { Amount = -1 }, "t3"));
        Assert.Matches("^422 .*invalid-amount", await bank.SendAsync(0, "/deposits", new Deposit("alice", long.MaxValue), "d2"));
        Assert.Matches("^400", await bank.SendAsync(0, "/transfers", transfer with { To = "" }, "t4"));
        Assert.Matches("^400", await bank.SendAsync(0, "/transfers", transfer, new string('k', 600)));
        Assert.Matches("^400 .*Idempotency-Key is missing", await bank.SendAsync(0, "/transfers", transfer));
        Assert.Matches("^400 .*must not contain", await bank.SendAsync(0, "/deposits", new Deposit("a/b", 1), "d3"));
        Assert.Matches("^400 .*must not contain", await bank.SendAsync(0, "/transfers", transfer with { To = ".." }, "t5"));
        Assert.Equal("200 30", await bank.SendAsync(0, "/accounts/bob"));
        Assert.Equal("200 70", await bank.SendAsync(0, "/accounts/alice"));
        Assert.Matches("(?s)^200.*<html", await bank.SendAsync(0, "/dike"));
    }

    [SampledTheory]
    [InlineData("Dike__Node__Lissen", "x", "Lissen")]
    [InlineData("ASPNETCORE_URLS", "http://bank:7500", "address already in use")]
    public async Task FailedStart_ExitsWith1_AndSaysWhy(string setting, string value, string reason)
    {
        Dictionary<string, string> settings = new()
        {
            ["ASPNETCORE_URLS"] = "http://bank:5200",
            ["Dike__Node__Listen"] = "bank:7500",
            ["Dike__Node__DataDirectory"] = "data",
            [setting] = value,
        };
        using var bank = new LoopbackBank(new DeployedNode("bank", "data", settings));

        bank.Start(0);

        Assert.Equal(1, await bank[0].ExitAsync());
        Assert.Contains(reason, bank[0].Output, StringComparison.Ordinal);
    }
}
