using System.IO.Compression;
using System.IO.Enumeration;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Dike.Packages.Tests;

/// <summary>What the packages ask of an app's restore, and the versions that the tool and the template ship.</summary>
[Collection<SharedFeed>]
public sealed partial class DependencyTests(LocalFeed feed)
{
    /// <summary>To raise a floor fails the restore of an app that names a lower version. To drop one can take types from an app.</summary>
    private static readonly Dictionary<string, string> Floors = new(StringComparer.Ordinal)
    {
        ["AWSSDK.S3"] = "4.0.104.12",
        ["AWSSDK.SecurityToken"] = "4.0.5.1",
        ["AWSSDK.SSO"] = "4.0.2.5",
        ["AWSSDK.SSOOIDC"] = "4.0.3.6",
        ["Cronos"] = "0.7.1",
        ["HdrHistogram"] = "2.5.0",
        ["LightningDB"] = "0.24.0",
        ["MemoryPack.Core"] = "1.22.0",
        ["Microsoft.AspNetCore.OpenApi"] = "10.0.0",
        ["Microsoft.Extensions.Configuration"] = "10.0.0",
        ["Microsoft.Extensions.Configuration.Binder"] = "10.0.0",
        ["Microsoft.Extensions.DependencyInjection"] = "10.0.0",
        ["Microsoft.Extensions.DependencyInjection.Abstractions"] = "10.0.0",
        ["Microsoft.Extensions.Diagnostics.HealthChecks"] = "10.0.0",
        ["Microsoft.Extensions.Hosting.Abstractions"] = "10.0.0",
        ["Microsoft.Extensions.Logging.Abstractions"] = "10.0.0",
        ["Microsoft.Extensions.Options"] = "10.0.0",
        ["Microsoft.Extensions.Options.ConfigurationExtensions"] = "10.0.0",
        ["Microsoft.OpenApi"] = "[2.12.0, 3.0.0)",
        ["RocksDB"] = "11.12.0.7641",
        ["Sep"] = "0.17.1",
        ["System.IO.Hashing"] = "10.0.0",
    };

    [Fact]
    public void Siblings_EveryDependency_IsTheExactVersion()
    {
        Dependency[] siblings = [.. Dependencies().Where(dependency => dependency.IsSibling)];

        Assert.Contains(siblings, sibling => sibling is { Package: "Dike", Id: "Dike.Generators" });
        Assert.Contains(siblings, sibling => sibling is { Package: "Dike.Node", Id: "Dike" });
        Assert.All(siblings, sibling => Assert.Equal($"[{sibling.PackageVersion}]", sibling.Range));
    }

    [Fact]
    public void Others_EveryDependency_StartsAtItsFloor()
    {
        IEnumerable<KeyValuePair<string, string>> listed = Dependencies().Where(dependency => !dependency.IsSibling)
            .Select(dependency => KeyValuePair.Create(dependency.Id, dependency.Range)).Distinct();

        Assert.Equal(Floors.OrderBy(floor => floor.Key, StringComparer.Ordinal), listed.OrderBy(floor => floor.Key, StringComparer.Ordinal));
    }

    [Fact]
    public void Others_EveryDependency_IsNamedByThePackagesOwnProject() =>
        Assert.All(Dependencies().Where(dependency => !dependency.IsSibling), dependency =>
        {
            var project = XDocument.Load(Path.Combine(ThisBuild.Root, "src", dependency.Package, dependency.Package + ".csproj"));
            Assert.Contains(dependency.Id, project.Descendants("PackageReference").Select(reference => (string?)reference.Attribute("Include")));
        });

    [Fact]
    public void Dependabot_IgnoresEveryFloorAndTheCompiler()
    {
        string settings = File.ReadAllText(Path.Combine(ThisBuild.Root, ".github", "dependabot.yml"));
        string[] ignored = [.. WhollyIgnored().Matches(settings).Select(match => match.Groups["pattern"].Value)];

        Assert.All(
            Floors.Keys.Concat(["Aspire.Hosting", "Microsoft.CodeAnalysis.CSharp", "Microsoft.CodeAnalysis.CSharp.Workspaces"]),
            id => Assert.Contains(ignored, pattern => FileSystemName.MatchesSimpleExpression(pattern, id)));
    }

    [Fact]
    public void Tool_ShipsTheCurrentPatch()
    {
        JsonObject libraries = JsonNode.Parse(Read(PackageOf("Dike.Cli"), "Dike.Cli.deps.json"))!["libraries"]!.AsObject();
        string[] patched =
        [
            .. libraries.Select(library => library.Key)
                .Where(library => library.Split('.', '/') is ["Microsoft", "Extensions", ..] or ["System", "IO", "Hashing", ..]),
        ];

        Assert.NotEmpty(patched);
        Assert.All(patched, library => Assert.EndsWith("/" + ThisBuild.ExtensionsVersion, library, StringComparison.Ordinal));
    }

    [Fact]
    public void Template_NamesTheCurrentPatch() =>
        Assert.Contains(
            $"\"Microsoft.AspNetCore.OpenApi\" Version=\"{ThisBuild.ExtensionsVersion}\"",
            Read(PackageOf("Dike.Templates"), "Directory.Packages.props"),
            StringComparison.Ordinal);

    private static string Read(string package, string fileEnd)
    {
        using ZipArchive content = ZipFile.OpenRead(package);
        using var reader = new StreamReader(content.Entries.Single(entry => entry.Name.EndsWith(fileEnd, StringComparison.Ordinal)).Open());
        return reader.ReadToEnd();
    }

    /// <summary>An entry that is followed by <c>update-types</c> or <c>versions</c> lets some updates through.</summary>
    [GeneratedRegex("""- dependency-name: "(?<pattern>[^"]+)"(?!\s+(?:update-types|versions):)""")]
    private static partial Regex WhollyIgnored();

    private string PackageOf(string id) => Directory.GetFiles(feed.Packages, id + ".*.nupkg").Single();

    private IEnumerable<Dependency> Dependencies() =>
        from package in Directory.GetFiles(feed.Packages, "*.nupkg")
        let metadata = XElement.Parse(Read(package, ".nuspec")).Elements().First()
        let schema = metadata.Name.Namespace
        from dependency in metadata.Descendants(schema + "dependency")
        select new Dependency(
            metadata.Element(schema + "id")!.Value,
            metadata.Element(schema + "version")!.Value,
            dependency.Attribute("id")!.Value,
            dependency.Attribute("version")!.Value);

    private sealed record Dependency(string Package, string PackageVersion, string Id, string Range)
    {
        public bool IsSibling => Id.Split('.')[0] == "Dike";
    }
}
