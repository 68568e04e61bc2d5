using System.Diagnostics;
using System.IO.Compression;

namespace Dike.House.Tests;

/// <summary>Where help links and the links of a package's README lead. Each test builds an empty project with this repository's targets.</summary>
public sealed class AddressTests : IDisposable
{
    private const string Remote = "https://github.com/example/dike.git";
    private const string Commit = "https://github.com/example/dike/blob/abc123/";
    private const string Site = "https://example.org/dike/";
    private const string Branch = "https://example.org/dike/blob/main/";

    private const string Unchanged = """
        [Here](#here), [elsewhere](https://example.com/a.md), `calls[0](1)`; 100%3B $(HOME) @(x) * a\b

        ```csharp
        handlers[0](command);
        ```
        """;

    private readonly string _clone = Directory.CreateTempSubdirectory("dike-address-").FullName;

    public AddressTests()
    {
        Directory.CreateDirectory(PathOf("src/Sample"));
        foreach (string file in new[] { "Directory.Build.props", "Directory.Build.targets", "global.json", "NOTICE", "src/icon.png" })
        {
            File.Copy(Path.Combine(Repository.Root, file), PathOf(file));
        }

        File.WriteAllText(PathOf("README.md"), "The [manual](docs/README.md) and ![a picture](docs/picture.png).");
        File.WriteAllText(PathOf("src/Sample/Sample.csproj"), """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><IsPackable>true</IsPackable><HasHelpLinks>true</HasHelpLinks></PropertyGroup>
            </Project>
            """);
    }

    [SampledTheory]
    [InlineData(null, "", "", ".md", "")]
    [InlineData(Remote, "", Commit, ".md", Commit)]
    [InlineData(Remote, Branch, Branch, ".md", Branch)]
    [InlineData(null, "https://example.org/dike", Site, ".html", "")]
    [InlineData(Remote, Site, Site, ".html", Commit)]
    public async Task Links_FollowTheSettingOrElseTheRemote(string? remote, string setting, string pages, string extension, string sources)
    {
        await AddRemoteAsync(remote);
        File.WriteAllText(PathOf("src/Sample/PACKAGE.md"), $"""
            [Error](../../docs/errors.md#timeout) [`Rule`](../../analyzers/rules/DIKE0001.md)
            [Shop](../../samples/Shop/README.md) [Beside](README.md) [Sibling](../Dike.Node/PACKAGE.md)
            {Unchanged}
            """);

        await WriteLinksAsync(0, setting);

        string expected = $"""
            [Error]({pages}docs/errors{extension}#timeout) [`Rule`]({pages}analyzers/rules/DIKE0001{extension})
            [Shop]({sources}samples/Shop/README.md) [Beside]({sources}src/Sample/README.md) [Sibling]({sources}src/Dike.Node/PACKAGE.md)
            {Unchanged}
            """;
        Assert.Equal(expected.ReplaceLineEndings(), Written("README.md").ReplaceLineEndings());
        Assert.Contains($"Root = \"{pages}\";", Written("DocsAddress.g.cs"), StringComparison.Ordinal);
        Assert.Contains($"Extension = \"{extension}\";", Written("DocsAddress.g.cs"), StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task Readme_OfAProjectWithoutItsOwn_IsTheRepositorys()
    {
        await AddRemoteAsync("git@github.com:example/dike.git");

        await WriteLinksAsync(0, "");

        Assert.Equal($"The [manual]({Commit}docs/README.md) and [a picture]({Commit}docs/picture.png).", Written("README.md"));
    }

    [SlowFact]
    public async Task Setting_ThatIsNoWebAddress_IsRefused() =>
        Assert.Contains("DikeDocsUrl is 'site/'", await WriteLinksAsync(1, "site/"), StringComparison.Ordinal);

    [Theory]
    [InlineData("/srv/private-place/dike.git")]
    [InlineData("https://private-place@github.com/example/dike.git")]
    public async Task Package_NamesNeitherALocalRemoteNorAUser(string remote)
    {
        Tier.FullOnly();
        await AddRemoteAsync(remote);

        await RunAsync(0, "dotnet", "pack", "src/Sample", "-p:UseSharedCompilation=false", "-nodeReuse:false", "-o", "out");

        await ZipFile.ExtractToDirectoryAsync(Directory.GetFiles(PathOf("out")).Single(), PathOf("package"), TestContext.Current.CancellationToken);
        string[] files = Directory.GetFiles(PathOf("package"), "*", SearchOption.AllDirectories);
        Assert.Contains(files, file => file.EndsWith("Sample.dll", StringComparison.Ordinal));
        Assert.DoesNotContain(files, file => File.ReadAllText(file).Contains("private-place", StringComparison.Ordinal));
    }

    public void Dispose() => Directory.Delete(_clone, recursive: true);

    private string PathOf(string file) => Path.Combine(_clone, file);

    private string Written(string file) => File.ReadAllText(PathOf("src/Sample/obj/Debug/net10.0/" + file)).TrimEnd();

    private async Task AddRemoteAsync(string? remote)
    {
        if (remote is not null)
        {
            await RunAsync(0, "git", "init", "--quiet");
            await RunAsync(0, "git", "remote", "add", "origin", remote);
        }
    }

    private Task<string> WriteLinksAsync(int exitCode, string setting) => RunAsync(
        exitCode, "dotnet", "msbuild", "src/Sample", "-nodeReuse:false", "-t:WriteDocsAddress,PackReadme", "-p:SourceRevisionId=abc123",
        $"-p:DikeDocsUrl={setting}");

    private async Task<string> RunAsync(int exitCode, string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = _clone, RedirectStandardOutput = true };

        // MSBuild reads the environment as properties, and these would hide the clone's remote.
        foreach (string name in new[] { "DikeDocsUrl", "RepositoryUrl", "EnableSourceControlManagerQueries", "EnableSourceLink" })
        {
            start.Environment.Remove(name);
        }

        using Process process = Process.Start(start)!;
        string output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(process.ExitCode == exitCode, $"{program} ended with {process.ExitCode}:\n{output}");
        return output;
    }
}
