using System.Reflection;
using PublicApiGenerator;

namespace Dike.Aspire.Hosting.Tests;

/// <summary>What users can name changes only together with a file that says so. DIKE_WRITE_GOLDEN=1 writes the file anew.</summary>
public sealed class PublicApiTests
{
    [Fact]
    public void Package_HasTheRecordedApi()
    {
        string root = typeof(PublicApiTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(one => one.Key == "Root").Value!;
        string path = Path.Combine(root, "src", "Dike.Aspire.Hosting", "PublicApi.txt");
        var options = new ApiGeneratorOptions { IncludeAssemblyAttributes = false };
        string api = typeof(DikeClusterResource).Assembly.GeneratePublicApi(options).ReplaceLineEndings("\n") + "\n";
        if (Environment.GetEnvironmentVariable("DIKE_WRITE_GOLDEN") == "1")
        {
            File.WriteAllText(path, api);
        }

        Assert.Equal(File.ReadAllText(path), api);
    }
}
