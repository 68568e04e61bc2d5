namespace Dike.Packages.Tests;

[Collection<SharedFeed>]
public sealed class BuildTimeOpenApiTests(LocalFeed feed)
{
    [Fact]
    public async Task Build_WritesTheDocument_AndStartsNoNode()
    {
        Tier.FullOnly();
        const string Settings = """
            <PropertyGroup>
              <OutputType>Exe</OutputType><AnalysisLevel>latest</AnalysisLevel>
              <InterceptorsNamespaces>Microsoft.AspNetCore.OpenApi.Generated</InterceptorsNamespaces>
            </PropertyGroup>
            <ItemGroup>
              <FrameworkReference Include="Microsoft.AspNetCore.App" />
              <PackageReference Include="Microsoft.AspNetCore.OpenApi" Version="10.0.12" />
              <PackageReference Include="Microsoft.Extensions.ApiDescription.Server" Version="10.0.12" />
            </ItemGroup>
            """;
        string project = feed.MakeProject("Described", "Dike.Node", Settings, "Described.cs");

        await feed.DotnetAsync(project, 0, "build");

        string document = await File.ReadAllTextAsync(Path.Combine(project, "obj", "Described.json"), TestContext.Current.CancellationToken);
        Assert.Contains("/visits", document, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(project, "node-data", SearchOption.AllDirectories));
    }
}
