using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;

namespace Dike.Packages.Tests;

[Collection<SharedFeed>]
public sealed class TemplateTests(LocalFeed feed)
{
    /// <summary>The name is valid for a file, but not for a namespace: it has a hyphen and a keyword.</summary>
    [SlowFact]
    public async Task InstallNewRun_AnswersOverHttp()
    {
        string solution = await CreateAsync("my-shop.event", "--feed", feed.Packages);
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        CancellationToken token = deadline.Token;
        using Process app = feed.Start(
            "dotnet", solution, "run", "--project", "my-shop.event.Web", "--", "--urls=http://127.0.0.1:0", "--Dike:Node:Listen=127.0.0.1:0",
            "--Dike:Client:Timeout=60s");
        try
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = await AddressAsync(app, token) };
            using HttpResponseMessage added = await http.PostAsJsonAsync("/counters/home/add", new { n = 15 }, token);
            using HttpResponseMessage rejected = await http.PostAsJsonAsync("/counters/home/add", new { n = -1 }, token);

            Assert.Equal("15", await added.Content.ReadFromJsonAsync<string>(token));
            Assert.Equal(HttpStatusCode.UnprocessableEntity, rejected.StatusCode);
            Assert.DoesNotContain("commandId", await rejected.Content.ReadAsStringAsync(token), StringComparison.Ordinal);
            Assert.Equal("15", await http.GetFromJsonAsync<string>("/counters/home/read", token));
            Assert.Equal("Healthy", await http.GetStringAsync("/health/live", token));
            Assert.Equal("Healthy", await http.GetStringAsync("/live", token));
            Assert.True(File.Exists(Path.Combine(solution, "chart", "hooks", "rollout.sh")));
            Assert.Contains("uPlot", await http.GetStringAsync("/dike", token), StringComparison.Ordinal);
            Assert.Contains(feed.Packages, File.ReadAllText(Path.Combine(solution, "Directory.Build.props")), StringComparison.Ordinal);
            string project = File.ReadAllText(Path.Combine(solution, "my-shop.event.Web", "my-shop.event.Web.csproj"));
            Assert.Matches(@"'Release'"">\s*<TieredCompilationQuickJit>false", project);

            JsonObject paths = JsonNode.Parse(await http.GetStringAsync("/openapi/v1.json", token))!["paths"]!.AsObject();
            Assert.Equal(["/", "/counters/{key}/add", "/counters/{key}/read"], paths.Select(path => path.Key).Order(StringComparer.Ordinal));
            Assert.Equal("Returns the value.", (string?)paths["/counters/{key}/read"]!["get"]!["summary"]);
            Assert.Contains("openapi/v1.json", await http.GetStringAsync("/scalar", token), StringComparison.Ordinal);
        }
        finally
        {
            app.Kill(entireProcessTree: true);
            await app.WaitForExitAsync(CancellationToken.None);
        }
    }

    /// <summary>One name is also that of the template's machine, and one has a keyword.</summary>
    [Theory]
    [InlineData("Counter")]
    [InlineData("acme.event")]
    public async Task GeneratedTests_Pass(string name)
    {
        Tier.FullOnly();
        string solution = await CreateAsync(name);

        await feed.DotnetAsync(solution, 0, "build", "-warnaserror");

        Assert.Contains("succeeded: 3", await feed.DotnetAsync(solution, 0, "test", "--no-build"), StringComparison.Ordinal);
    }

    private static async Task<Uri> AddressAsync(Process app, CancellationToken token)
    {
        var output = new StringBuilder();
        while (await app.StandardOutput.ReadLineAsync(token) is { } line)
        {
            output.AppendLine(line);
            if (line.Split("Now listening on: ") is [_, string address])
            {
                Assert.DoesNotContain(": warning ", output.ToString(), StringComparison.Ordinal);
                return new Uri(address);
            }
        }

        throw new InvalidOperationException($"The app ended before it listened:\n{output}{await app.StandardError.ReadToEndAsync(token)}");
    }

    private async Task<string> CreateAsync(string name, params string[] options)
    {
        string directory = feed.MakeDirectory("template-" + name);

        // Leaves the developer's installed templates alone.
        string[] hive = ["--debug:custom-hive", Path.Combine(directory, "hive")];
        await feed.DotnetAsync(directory, 0, ["new", "install", Directory.GetFiles(feed.Packages, "Dike.Templates.*").Single(), .. hive]);
        await feed.DotnetAsync(directory, 0, ["new", "dike", "-n", name, "--no-update-check", .. options, .. hive]);
        return Path.Combine(directory, name);
    }
}
