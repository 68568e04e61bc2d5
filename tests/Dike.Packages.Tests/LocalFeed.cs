using System.Diagnostics;

namespace Dike.Packages.Tests;

/// <summary>
/// All packages of this build in a folder, and fresh projects beside it that know nothing of the repository. They restore into an empty folder; what is not Dike's comes from what this build has
/// restored, so nothing is fetched.
/// </summary>
public sealed class LocalFeed : IAsyncLifetime
{
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(10);
    private readonly string _root = Directory.CreateTempSubdirectory("dike-feed-").FullName;

    public string Packages => Path.Combine(_root, "feed");

    /// <summary>All builds share a compiler server, for a cold compiler is most of a small build. It is not the user's, so it can be ended with the feed.</summary>
    private string Compiler => Path.GetFileName(_root) + "-compiler";

    public async ValueTask InitializeAsync()
    {
        // To compress DuckDB for all platforms would take longer than the rest.
        string platform = $"-p:SqlPlatform={SqlToolTests.Platform}";
        string targets = $"-p:CustomAfterMicrosoftCommonTargets={Path.Combine(ThisBuild.Root, "tests/Dike.Packages.Tests/OnePlatform.targets")}";
        await DotnetAsync(ThisBuild.Root, 0, "pack", "--no-build", "-c", ThisBuild.Configuration, "-o", Packages, platform, targets);
        string[] others = ThisBuild.PackageFolders.Split(';');
        await File.WriteAllTextAsync(Path.Combine(_root, "nuget.config"), $"""
            <configuration>
              <packageSources><clear /><add key="feed" value="{Packages}" />{string.Concat(others.Select((folder, index) => $"<add key='other{index}' value='{folder}' />"))}</packageSources>
              <packageSourceMapping>
                <clear /><packageSource key="feed"><package pattern="Dike*" /></packageSource>
                {string.Concat(others.Select((_, index) => $"<packageSource key='other{index}'><package pattern='*' /></packageSource>"))}
              </packageSourceMapping>
            </configuration>
            """);
    }

    public string MakeDirectory(string name) => Directory.CreateDirectory(Path.Combine(_root, name)).FullName;

    /// <summary>A project with one reference to Dike, and all the SDK's rules as errors.</summary>
    /// <returns>Its directory.</returns>
    public string MakeProject(string name, string package, string more, params string[] sources)
    {
        string directory = MakeDirectory(name);
        File.WriteAllText(Path.Combine(directory, name + ".csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework><Nullable>enable</Nullable><ImplicitUsings>enable</ImplicitUsings>
                <AnalysisLevel>latest-all</AnalysisLevel><TreatWarningsAsErrors>true</TreatWarningsAsErrors>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="{package}" Version="*-*" /></ItemGroup>
              {more}
            </Project>
            """);
        foreach (string source in sources)
        {
            File.Copy(Path.Combine(ThisBuild.Root, "tests", "Dike.Packages.Tests", "Consumer", source), Path.Combine(directory, source));
        }

        return directory;
    }

    /// <summary>A repository of its own with these files of this one, and with this remote.</summary>
    /// <returns>Its directory.</returns>
    public async Task<string> MakeCloneAsync(string remote, params string[] files)
    {
        string clone = Path.Combine(_root, "clone");
        foreach (string file in files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(clone, file))!);
            File.Copy(Path.Combine(ThisBuild.Root, file), Path.Combine(clone, file));
        }

        await RunAsync("git", clone, 0, "init");
        await RunAsync("git", clone, 0, "remote", "add", "origin", remote);
        await RunAsync("git", clone, 0, "add", ".");
        await RunAsync("git", clone, 0, "-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false", "commit", "-m", "All");
        return clone;
    }

    /// <inheritdoc cref="RunAsync"/>
    public Task<string> DotnetAsync(string directory, int exitCode, params string[] arguments) => RunAsync("dotnet", directory, exitCode, arguments);

    /// <summary>Starts a program. The caller reads its output and ends it.</summary>
    public Process Start(string program, string directory, params string[] arguments) => Start(program, directory, [], arguments);

    /// <summary>The same, with more environment variables.</summary>
    public Process Start(string program, string directory, Dictionary<string, string> variables, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = directory, RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["DOTNET_CLI_USE_MSBUILD_SERVER"] = "0";
        start.Environment["SharedCompilationId"] = Compiler;
        start.Environment["DOTNET_TieredPGO"] = "0";
        start.Environment["DOTNET_gcConcurrent"] = "0";
        start.Environment["DOTNET_GCgen0size"] = "4000000";
        start.Environment["DOTNET_CLI_UI_LANGUAGE"] = "en";
        if (directory != ThisBuild.Root)
        {
            start.Environment["NUGET_PACKAGES"] = Path.Combine(_root, "restored");
        }

        foreach ((string name, string value) in variables)
        {
            start.Environment[name] = value;
        }

        return Process.Start(start)!;
    }

    /// <summary>Runs a program, which must end with this code.</summary>
    /// <returns>Its standard output.</returns>
    public Task<string> RunAsync(string program, string directory, int exitCode, params string[] arguments) =>
        FinishAsync(Start(program, directory, arguments), exitCode);

    /// <summary>The same for a program that has been started.</summary>
    public static async Task<string> FinishAsync(Process started, int exitCode)
    {
        using var deadline = new CancellationTokenSource(Bound);
        using Process process = started;
        string command = string.Join(' ', [process.StartInfo.FileName, .. process.StartInfo.ArgumentList]);
        try
        {
            string[] said = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(deadline.Token), process.StandardError.ReadToEndAsync(deadline.Token));
            await process.WaitForExitAsync(deadline.Token);
            Assert.True(process.ExitCode == exitCode, $"{command} ended with {process.ExitCode}:\n{said[0]}{said[1]}");
            return said[0];
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await DotnetAsync(_root, 0, ThisBuild.CompilerServer, $"-pipename:{Compiler}", "-shutdown");
        Directory.Delete(_root, recursive: true);
    }
}
