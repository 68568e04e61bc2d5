using System.Reflection;
using PublicApiGenerator;

namespace Dike.Packages.Tests;

/// <summary>What users can name changes only together with a file that says so. DIKE_WRITE_GOLDEN=1 writes the files anew.</summary>
public sealed class PublicApiTests
{
    [Theory]
    [InlineData("Dike")]
    [InlineData("Dike.AspNetCore")]
    [InlineData("Dike.Backup.S3")]
    [InlineData("Dike.Node")]
    [InlineData("Dike.OpenApi")]
    [InlineData("Dike.Paxos")]
    [InlineData("Dike.Storage")]
    [InlineData("Dike.Storage.Lmdb")]
    [InlineData("Dike.Storage.RocksDb")]
    [InlineData("Dike.Testing")]
    public void Package_HasTheRecordedApi(string name)
    {
        string path = Path.Combine(ThisBuild.Root, "src", name, "PublicApi.txt");
        var options = new ApiGeneratorOptions { IncludeAssemblyAttributes = false, AllowNamespacePrefixes = ["Microsoft"] };
        string api = Assembly.Load(name).GeneratePublicApi(options).ReplaceLineEndings("\n") + "\n";
        if (Environment.GetEnvironmentVariable("DIKE_WRITE_GOLDEN") == "1")
        {
            File.WriteAllText(path, api);
        }

        Assert.Equal(File.ReadAllText(path), api);
    }
}
