namespace Dike.Packages.Tests;

[Collection<SharedFeed>]
public sealed class BuildTimeOpenApiTests(LocalFeed feed)
{
    [Fact]
    public async Task Build_WritesTheDocument_AndStartsNoNode()
    {
        Tier.FullOnly();
        string settings = $"""
            <PropertyGroup>
              <OutputType>Exe</OutputType><AnalysisLevel>latest</AnalysisLevel>
              <InterceptorsNamespaces>Microsoft.AspNetCore.OpenApi.Generated</InterceptorsNamespaces>
            </PropertyGroup>
            <ItemGroup>
              <FrameworkReference Include="Microsoft.AspNetCore.App" />
              <PackageReference Include="Microsoft.AspNetCore.OpenApi" Version="{ThisBuild.ExtensionsVersion}" />
              <PackageReference Include="Microsoft.Extensions.ApiDescription.Server" Version="{ThisBuild.ExtensionsVersion}" />
            </ItemGroup>
            """;
        string project = feed.MakeProject("Described", "Dike.Node", settings, "Described.cs");

        await feed.DotnetAsync(project, 0, "build");

        string document = await File.ReadAllTextAsync(Path.Combine(project, "obj", "Described.json"), TestContext.Current.CancellationToken);
        Assert.Contains("/visits", document, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(project, "node-data", SearchOption.AllDirectories));
    }
}
