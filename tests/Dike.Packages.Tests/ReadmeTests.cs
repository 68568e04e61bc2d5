using System.IO.Compression;

namespace Dike.Packages.Tests;

[Collection<SharedFeed>]
public sealed class ReadmeTests(LocalFeed feed)
{
    /// <summary>A project without a PACKAGE.md would pack the repository's README.</summary>
    [Fact]
    public void Readme_OfEveryPackage_IsItsOwn()
    {
        string[] packages = Directory.GetFiles(feed.Packages, "*.nupkg");

        Assert.NotEmpty(packages);
        Assert.All(packages, package =>
        {
            using ZipArchive content = ZipFile.OpenRead(package);
            using var readme = new StreamReader(content.GetEntry("README.md")!.Open());
            string manifest = content.Entries.Single(entry => entry.Name.EndsWith(".nuspec", StringComparison.Ordinal)).Name;

            Assert.Equal("# " + Path.GetFileNameWithoutExtension(manifest), readme.ReadLine());
        });
    }
}
