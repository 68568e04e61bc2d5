using System.IO.Compression;

namespace Dike.Packages.Tests;

[Collection<SharedFeed>]
public sealed class MixedVersionsTests(LocalFeed feed)
{
    /// <summary>Like a package of release 0.4, the old one accepts any newer sibling, so NuGet says nothing.</summary>
    [Fact]
    public async Task Build_WithAnOldPackageOfDike_NamesIt_ButNotAUsersOwn()
    {
        Tier.FullOnly();
        const string References = """
            <ItemGroup>
              <PackageReference Include="Dike.OpenApi" Version="0.4.0" />
              <PackageReference Include="Dike.Mine" Version="1.0.0" />
            </ItemGroup>
            """;
        string project = feed.MakeProject("Mixed", "Dike", References, "Shelf.cs");
        string source = feed.MakeDirectory("mixed-feed");
        Pack(source, "Dike.OpenApi", "0.4.0", typeof(Assert).Assembly.Location);
        Pack(source, "Dike.Mine", "1.0.0", typeof(FactAttribute).Assembly.Location);
        File.WriteAllText(Path.Combine(project, "nuget.config"), $"""
            <configuration>
              <packageSources><add key="mixed" value="{source}" /></packageSources>
              <packageSourceMapping>
                <packageSource key="mixed"><package pattern="Dike.OpenApi" /><package pattern="Dike.Mine" /></packageSource>
              </packageSourceMapping>
            </configuration>
            """);

        string said = await feed.DotnetAsync(project, 1, "build");

        Assert.Matches(@"error DIKE0201: This project mixes versions.*: Dike \d.*, Dike\.OpenApi 0\.4\.0", said);
        Assert.DoesNotContain("Dike.Mine", said, StringComparison.Ordinal);
    }

    private static void Pack(string folder, string id, string version, string anyAssembly)
    {
        using ZipArchive package = ZipFile.Open(Path.Combine(folder, $"{id}.{version}.nupkg"), ZipArchiveMode.Create);
        package.CreateEntryFromFile(anyAssembly, $"lib/net10.0/{id}.dll");
        using var manifest = new StreamWriter(package.CreateEntry(id + ".nuspec").Open());
        manifest.Write($"""
            <package>
              <metadata><id>{id}</id><version>{version}</version><authors>Test</authors><description>Test</description></metadata>
            </package>
            """);
    }
}
